import asyncio
from collections.abc import AsyncIterator, Callable, Iterator
from typing import Any, assert_type

import grpc
import pytest
from fake_node import LOST, NO_LEADER, FakeCluster, Fault

import ringhold
from ringhold import Client, ConditionFailed, Fence, Fenced, Indeterminate, Refused, Store, Transaction, Unavailable


class Exclaim:
    """Reads k and writes it. In each run, the next of the events comes before the commit."""

    def __init__(self, store: Store[str], *events: Callable[[], object]) -> None:
        self.store, self.events, self.runs = store, list(events), 0

    def __call__(self, tx: Transaction) -> str:
        self.runs += 1
        value = (tx.get(self.store, "k") or "") + "!"
        tx.put(self.store, "k", value)
        if self.events:
            self.events.pop(0)()
        return value


@pytest.mark.parametrize(("ignored", "value"), [([], "2!"), pytest.param(["checks"], "!", id="control")])
def test_a_conflict_runs_it_again(
    cluster: FakeCluster, client: Client, store: Store[str], ignored: list[str], value: str
) -> None:
    cluster.ignored = ignored
    work = Exclaim(store, *[lambda: store.increment("k")] * 2)
    assert assert_type(client.transact(work), str) == store.get("k") == value


def test_the_default_keyspace_is_known_by_both_of_its_names(client: Client, store: Store[str]) -> None:
    def work(tx: Transaction) -> str | None:
        tx.put(client.keyspace("").strings(), "k", "own")
        return tx.get(store, "k")

    assert client.transact(work) == "own"


def test_conflicts_end_at_the_deadline(client: Client, store: Store[str]) -> None:
    with pytest.raises(Unavailable, match="NOT_APPLIED"):
        client.transact(Exclaim(store, *[lambda: store.put("k", "theirs")] * 100))
    assert store.get("k") == "theirs"


def test_a_lost_answer_does_not_run_it_again(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    cluster.script["Txn"], work = [LOST, LOST, lambda: None, LOST, Fault("SESSION_EXPIRED")], Exclaim(store)
    assert client.transact(work) == "!"
    with pytest.raises(Indeterminate):
        client.transact(work)
    assert (work.runs, store.get("k")) == (2, "!!")


def test_an_exception_with_stale_reads_runs_it_again(client: Client, store: Store[str]) -> None:
    assert client.transact(Exclaim(store, lambda: store.put("k", "new") / 0)) == "new!"


def test_an_exception_with_reads_that_hold_is_passed_on(client: Client, store: Store[str]) -> None:
    work = Exclaim(store, lambda: store.delete("other", if_version=7))
    with pytest.raises(ConditionFailed):
        client.transact(work)
    assert (work.runs, store.get("k")) == (1, None)


def test_a_key_is_read_once_and_checked_without_writes(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    seen: list[str | None] = []

    def read(tx: Transaction) -> None:
        tx.get(store, "k")
        if not seen:
            store.put("k", "new")
        seen.append(tx.get(store, "k"))

    client.transact(read)
    assert seen == [None, "new"]
    assert not cluster.requests["Txn"][-1].HasField("identity")


def test_it_sees_its_own_writes_through_any_store(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    inner = client.keyspace("default").prefix("p/").bytes()
    store.put("gone", "v")

    def work(tx: Transaction) -> object:
        tx.put(store, "p/k", "first")
        tx.put(inner, "k", b"", ttl=2)
        tx.delete(store, "gone")
        return tx.get(store, "p/k"), tx.get(store, "gone"), store.get("gone")

    assert client.transact(work) == ("", None, "v")
    assert (store.get("p/k"), store.get("gone")) == ("", None)
    assert [write.ttl_ms for write in cluster.requests["Txn"][0].writes] == [2000, 0]


def test_a_fence_protects_it(client: Client, store: Store[str]) -> None:
    with store.lock("lock") as lock:
        client.transact(lambda tx: tx.put(store, "k", "v", fence=lock.fence))
    with pytest.raises(Fenced):
        client.transact(lambda tx: tx.delete(store, "k", fence=lock.fence))
    assert store.get("k") == "v"


def test_mistakes_send_nothing(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    async def awaits(tx: Transaction) -> None:
        tx.delete(store, "k")

    with pytest.raises(TypeError, match="ringhold.aio"):
        _ = client.transact(awaits)
    with ringhold.connect(cluster.start()) as other, pytest.raises(ValueError, match="of its client"):
        other.transact(Exclaim(store))
    with pytest.raises(ValueError, match="attach"):
        client.transact(lambda tx: tx.put(store, "k", "v", fence=Fence(b"lock", 1, attach=True)))
    with pytest.raises(ValueError, match="has ended"):
        client.transact(lambda tx: tx).delete(store, "k")
    assert not cluster.requests


def test_a_function_whose_code_has_not_run_is_refused(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    def yields(tx: Transaction) -> Iterator[object]:
        yield tx.get(store, "k")

    async def yields_async(tx: Transaction) -> AsyncIterator[object]:
        yield tx.get(store, "k")

    async def with_asyncio(work: Any) -> None:
        async with ringhold.aio.connect(list(cluster.nodes)) as tasks:
            await tasks.transact(work)

    works: list[Any] = [yields, yields_async, lambda tx: (tx.get(store, key) for key in "ab")]
    for work in works:
        with pytest.raises(TypeError, match="yield"):
            client.transact(work)
        with pytest.raises(TypeError, match="yield"):
            asyncio.run(with_asyncio(work))
    with pytest.raises(TypeError, match="async def"):
        asyncio.run(with_asyncio(lambda tx: None))
    assert not cluster.requests
    assert list(client.transact(lambda tx: (value for value in [tx.get(store, "k")]))) == [None]


def test_a_locked_key_is_tried_again_on_the_same_node(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    cluster.script["Txn"] += [Fault("LOCKED", grpc.StatusCode.UNAVAILABLE)] * 100
    with pytest.raises(Unavailable, match="LOCKED"):
        client.transact(Exclaim(store))
    assert len(cluster.requests["Txn"]) > len(cluster.requests["ClusterMap"]) == 1


def test_a_scan_can_start_after_the_longest_key(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    longest = "{t}" + "k" * 4093
    store.put(longest, "1")
    store.put("{t}z", "2")
    cluster.script["Get"] += [Fault("LIMIT_EXCEEDED", grpc.StatusCode.INVALID_ARGUMENT)]
    assert client.transact(lambda tx: tx.scan(store, "{t}", after=longest, limit=5)) == {"{t}z": "2"}


QUEUED = Fault("CONDITION_FAILED", metadata={"operation": "0", "ticket": "1"})


@pytest.mark.parametrize("fault", [Fault("LIMIT_EXCEEDED", grpc.StatusCode.INVALID_ARGUMENT), NO_LEADER])
def test_it_goes_on_without_a_queue_that_fails(
    cluster: FakeCluster, client: Client, store: Store[str], fault: Fault
) -> None:
    cluster.script["Txn"] += [QUEUED] * 5
    cluster.script["Turn"] += [fault] * 1000
    assert client.transact(Exclaim(store)) == store.get("k") == "!"


def test_a_task_can_be_cancelled_in_a_queue(cluster: FakeCluster) -> None:
    async def cancelled() -> None:
        async with ringhold.aio.connect(cluster.start()) as client:
            store, loop = client.keyspace("default").strings(), asyncio.get_running_loop()
            task = asyncio.create_task(client.transact(lambda tx: tx.get(store, "k")))
            cluster.script["Turn"] += [lambda: loop.call_soon_threadsafe(task.cancel)]
            await task

    cluster.script["Txn"] += [QUEUED]
    with pytest.raises(asyncio.CancelledError):
        asyncio.run(cancelled())
    assert len(cluster.requests["Txn"]) == 1


@pytest.mark.parametrize("amounts", [(2**63 - 1, 1), (-(2**63), -1), (2**63,)])
def test_increments_beyond_64_bits_are_refused(
    cluster: FakeCluster, client: Client, store: Store[str], amounts: tuple[int, ...]
) -> None:
    def work(tx: Transaction) -> None:
        for by in amounts:
            tx.increment(store, "n", by)

    with pytest.raises(Refused, match=r"OVERFLOW.*'n'"):
        client.transact(work)
    assert not cluster.requests["Txn"]


def test_a_change_names_its_transaction(client: Client, store: Store[str]) -> None:
    with store.watch() as changes:
        store.put("k", "v")
        client.transact(Exclaim(store))
        assert [next(changes).transaction for _ in range(2)] == ["", "t"]


@pytest.mark.parametrize(("reverse", "values"), [(False, "abcde"), (True, "edcba")])
def test_a_snapshot_is_continued_after_a_broken_stream(
    cluster: FakeCluster, store: Store[str], reverse: bool, values: str
) -> None:
    for key in "abcde":
        store.put(key, key)
    cluster.script["Scan"] = [lambda: None, lambda: cluster.write(b"c", b"new")]
    assert "".join(entry.value for entry in store.snapshot(reverse=reverse)) == values
    assert [scan.snapshot for scan in cluster.requests["Scan"]] == ["", "0", "0"]


def test_a_snapshot_that_has_ended_is_not_replaced(cluster: FakeCluster, store: Store[str]) -> None:
    for key in "abc":
        store.put(key, key)
    cluster.script["Scan"] = [lambda: None, Fault("SNAPSHOT_ENDED", grpc.StatusCode.OUT_OF_RANGE)]
    with pytest.raises(Refused, match="SNAPSHOT_ENDED"):
        list(store.snapshot())


def test_an_old_node_gives_no_snapshot(cluster: FakeCluster, store: Store[str]) -> None:
    cluster.ignored = ["snapshot"]
    store.put("k", "v")
    with pytest.raises(Refused, match="SNAPSHOT_UNSUPPORTED"):
        next(store.snapshot())


def test_tasks_lose_no_write_and_read_a_snapshot(cluster: FakeCluster) -> None:
    async def main() -> list[str]:
        async with ringhold.aio.connect(cluster.start()) as client:
            store = client.keyspace("default").strings()

            async def exclaim(tx: ringhold.aio.Transaction) -> None:
                for key, old in zip("abc", await asyncio.gather(*(tx.get(store, key) for key in "abc")), strict=True):
                    tx.put(store, key, (old or "") + "!")

            await asyncio.gather(*(client.transact(exclaim) for _ in range(4)))
            return [entry.value async for entry in store.snapshot()]

    assert asyncio.run(main()) == ["!!!!"] * 3
