import asyncio

import pytest
from clock import Clock
from fake_node import FakeCluster, Fault

from ringhold import Client, Mirror, Refused, Store, aio
from ringhold._runtime import finish
from ringhold.v1 import kv_pb2 as wire


def advanced(mirror: Mirror[str]) -> dict[str, str]:
    """Takes one step of the mirror's thread, which the clock does not start. A page has two changes."""
    finish(mirror._advance())
    return mirror.to_dict()


def test_it_follows_writes_and_heeds_expiry(cluster: FakeCluster, clock: Clock, store: Store[str]) -> None:
    cluster.write(b"a", b"1")
    cluster.write(b"b", b"1")
    with store.mirror() as mirror:
        cluster.write(b"a", None)
        cluster.write(b"b", b"2", expires_at_ms=5000)
        assert (advanced(mirror), mirror.get("b")) == ({"b": "2"}, "2")
        clock.pass_time(5)
        assert (mirror.to_dict(), mirror.get("b")) == ({}, None)


@pytest.mark.parametrize("reads", [True, pytest.param(False, id="control")])
def test_writes_during_the_load_bring_no_earlier_state_back(
    cluster: FakeCluster, store: Store[str], reads: bool
) -> None:
    writes = [(b"gone", b"1"), (b"k", b"old"), (b"gone", None), (b"k", b"new")]
    cluster.script["Scan"] = [lambda: [cluster.write(*write) for write in writes]]
    if not reads:  # The read only repeats what the change has said.
        entry = wire.Entry(key=b"gone", value=b"1", version=1)
        cluster.script["GetMany"] = [wire.GetManyResponse(answers=[wire.GetResponse(entry=entry)])]
    with store.mirror() as mirror:
        assert (mirror.to_dict() == advanced(mirror) == advanced(mirror) == {"k": "new"}) == reads


@pytest.mark.parametrize(("reason", "loads"), [("DISK_FULL", 1), ("PERMISSION_DENIED", 2)])
def test_a_failure_shows_and_loses_no_change(cluster: FakeCluster, store: Store[str], reason: str, loads: int) -> None:
    cluster.script["GetMany"] = [Fault(reason)]
    with store.mirror() as mirror:
        store.put("a", "1")
        store.put("b", "1")
        assert advanced(mirror) == {}
        assert reason in str(mirror.failure)
        assert (advanced(mirror), mirror.failure) == ({"a": "1", "b": "1"}, None)
    assert len(cluster.requests["Watch"]) == loads


def test_it_loads_a_new_cluster_anew(cluster: FakeCluster, other: FakeCluster, store: Store[str]) -> None:
    store.put("old", "1")
    with store.mirror() as mirror:
        cluster.replaced_by = other
        store.put("new", "1")
        advanced(mirror)
        assert advanced(mirror) == {"new": "1"}


def test_it_ends_with_its_block_or_its_client(client: Client, store: Store[str]) -> None:
    with store.mirror() as mirror:
        pass
    with pytest.raises(Refused, match="CLOSED"):
        mirror.get("k")
    with store.mirror() as mirror, pytest.raises(Refused, match="CLOSED"):
        client.close()
        mirror.get("k")


def test_a_task_keeps_it_current_and_ends_with_the_client(cluster: FakeCluster) -> None:
    async def main() -> None:
        async with aio.connect(cluster.start()) as client:
            store = client.keyspace("default").strings()
            async with store.mirror() as mirror, asyncio.timeout(60):
                while not mirror.get("k"):
                    await store.put("k", "v")
        assert not [task for task in asyncio.all_tasks() if "Mirror" in repr(task)]

    asyncio.run(main())
