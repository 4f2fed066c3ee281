"""What only the client for asyncio has: tasks, and their cancellation."""

import asyncio

import pytest
from fake_node import LOST, FakeCluster, Fault

from ringhold import aio


def test_tasks_share_a_client_while_connections_break(cluster: FakeCluster) -> None:
    async def count() -> list[int]:
        async with aio.connect(cluster.start()) as client:
            return await asyncio.gather(*map(client.keyspace("default").strings().increment, "n" * 100))

    cluster.script["Edit"] += [LOST] * 10
    assert sorted(asyncio.run(count())) == list(range(1, 101))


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
