"""What only the client for asyncio has: tasks, and their cancellation."""

import asyncio
import threading
from collections.abc import Awaitable

import pytest
from clock import Clock
from fake_node import LOST, FakeCluster, Fault

from ringhold import Unavailable, aio


def test_tasks_share_a_client_while_connections_break(cluster: FakeCluster) -> None:
    async def count() -> list[int]:
        async with aio.connect(cluster.start()) as client:
            return await asyncio.gather(*map(client.keyspace("default").strings().increment, "n" * 100))

    cluster.script["Edit"] += [LOST] * 10
    assert sorted(asyncio.run(count())) == list(range(1, 101))


def test_further_calls_wait_unsent_but_locks_do_not(cluster: FakeCluster, monkeypatch: pytest.MonkeyPatch) -> None:
    async def crowd() -> list[int]:
        async with aio.connect(cluster.start()) as client:
            store = client.keyspace("default").strings()
            first = asyncio.gather(*map(store.increment, "nn"))
            async with store.lock("lock"):
                with pytest.raises(Unavailable, match="CLIENT_BUSY"):
                    await store.within(0.01).increment("n")
            answer.set()
            return await first

    answer = threading.Event()
    monkeypatch.setattr("ringhold.aio._REQUESTS_AT_ONCE", 1)
    cluster.script["Edit"] = [lambda: answer.wait(10)] * 3
    assert asyncio.run(crowd()) == [1, 2]


def test_a_watch_goes_on_after_silence_and_a_cancelled_read(cluster: FakeCluster) -> None:
    async def watch() -> list[str]:
        async with aio.connect(cluster.start()) as client, client.keyspace("default").strings().watch() as changes:
            with pytest.MonkeyPatch.context() as patch, pytest.raises(asyncio.CancelledError):
                patch.setattr("ringhold._watch.SILENCE_SECONDS", 0.05)
                reading = asyncio.ensure_future(anext(changes))
                cluster.script["Watch"] = [lambda: reading.get_loop().call_soon_threadsafe(reading.cancel)]
                await reading
            for key in "abcd":
                cluster.write(key.encode(), b"")
            return [(await anext(changes)).key for _ in range(4)]

    assert asyncio.run(watch()) == list("abcd")


def test_a_cancelled_holder_releases_its_lock(cluster: FakeCluster) -> None:
    async def hold() -> None:
        async with aio.connect(cluster.start()) as client, client.keyspace("default").strings().lock("lock") as lock:
            task = asyncio.current_task()
            assert task
            task.cancel()
            await lock.lost()

    cluster.script["AcquireLease"] = [Fault("CONDITION_FAILED")]
    with pytest.raises(asyncio.CancelledError):
        asyncio.run(hold())
    assert [change.HasField("value") for change in cluster.history] == [True, False]


@pytest.fixture
def task_clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    monkeypatch.setattr("ringhold._runtime.Tasks.now", clock.now)
    return clock


async def give_up(call: Awaitable[object], method: str, cluster: FakeCluster, clock: Clock, seconds: float = 2) -> None:
    """Cancels the call after the node has been silent on `method` for that long."""
    task, thaw = asyncio.ensure_future(call), threading.Event()

    def freeze() -> None:
        clock.pass_time(seconds)
        task.get_loop().call_soon_threadsafe(task.cancel)
        thaw.wait(10)

    cluster.script[method] = [freeze]
    with pytest.raises(asyncio.CancelledError):
        await task
    thaw.set()


def test_a_cancelled_first_renewal_releases_the_lock(cluster: FakeCluster, task_clock: Clock) -> None:
    async def take() -> None:
        async with aio.connect(cluster.start()) as client:
            lock = client.keyspace("default").strings().lock("lock", ttl=4)
            await give_up(lock.__aenter__(), "RenewLease", cluster, task_clock)

    cluster.script["AcquireLease"] = [lambda: task_clock.pass_time(5)]
    asyncio.run(take())
    assert not cluster.entries


@pytest.mark.parametrize("method", ["Get", "Watch"])
@pytest.mark.parametrize("frozen", [True, False])
def test_impatient_callers_leave_only_a_frozen_node(
    cluster: FakeCluster, task_clock: Clock, method: str, frozen: bool
) -> None:
    async def ask() -> None:
        async with aio.connect(cluster.start()) as client:
            store = client.keyspace("default").strings()
            async with store.watch(position="0") as changes:
                for _ in range(4):
                    await give_up(store.get("k") if method == "Get" else anext(changes), method, cluster, task_clock)
                    if not frozen:
                        await store.get("k")

    asyncio.run(ask())
    assert len(cluster.requests["ClusterMap"]) == (2 if frozen else 1)


@pytest.mark.parametrize(("cancelled", "links"), [(2, 1), (3, 1), (4, 2)])
def test_an_idle_client_leaves_a_node_only_after_several_cancelled_calls(
    cluster: FakeCluster, task_clock: Clock, cancelled: int, links: int
) -> None:
    async def ask() -> None:
        async with aio.connect(cluster.start()) as client:
            store = client.keyspace("default").strings()
            for _ in range(cancelled):
                await give_up(store.get("k"), "Get", cluster, task_clock, seconds=0.01)
                task_clock.pass_time(60)
            await store.get("k")

    asyncio.run(ask())
    assert len(cluster.requests["ClusterMap"]) == links
