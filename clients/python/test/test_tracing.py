"""A sampled request has the caller's `traceparent`, and no other request does."""

import asyncio
from contextvars import ContextVar
from typing import Any

import pytest
from fake_node import LOST, FakeCluster

import ringhold
from ringhold import aio

SAMPLED = f"00-{'a' * 32}-{'b' * 16}-01"
CURRENT: ContextVar[str] = ContextVar("current")
MALFORMED = [7, "", SAMPLED + "\n", SAMPLED.replace("a", "0"), SAMPLED.replace("b", "0"), SAMPLED.replace("a", "ä")]


def test_retries_and_scans_have_the_header(cluster: FakeCluster) -> None:
    cluster.script["Put"] += [LOST]
    with ringhold.connect(cluster.start(), traceparent=lambda: SAMPLED) as client:
        store = client.keyspace("default").strings()
        store.put("k", "v")
        assert list(store.keys()) == ["k"]
    assert cluster.traceparents["Put"] + cluster.traceparents["Scan"] == [SAMPLED] * 3


@pytest.mark.parametrize("value", [None, SAMPLED.replace("-01", "-02"), *MALFORMED])
def test_only_sampled_requests_leave_the_shared_call(cluster: FakeCluster, value: Any) -> None:
    async def put(store: aio.Store[str], key: str) -> None:
        CURRENT.set(SAMPLED if key == "s" else value)
        await store.put(key, "v")

    async def run() -> None:
        async with aio.connect(cluster.start(), traceparent=CURRENT.get) as client:
            store = client.keyspace("default").strings()
            await store.get("k")  # The supplier raises LookupError here.
            await asyncio.gather(*(put(store, key) for key in "su" * 10))

    asyncio.run(run())
    assert {one.put.key for call in cluster.requests["Pipeline"] for one in call.requests} == {b"u"}
    assert sorted(cluster.traceparents["Put"], key=bool) == [None] * 10 + [SAMPLED] * 10


def test_a_background_task_does_not_inherit_the_trace(cluster: FakeCluster) -> None:
    async def get(client: aio.Client, done: asyncio.Event) -> None:
        await client.keyspace("default").strings().get("k")
        done.set()

    async def run() -> None:
        async with aio.connect(cluster.start(), traceparent=lambda: SAMPLED) as client:
            client._calls.runtime.spawn(get(client, done := asyncio.Event()))
            await done.wait()
            await get(client, done)

    asyncio.run(run())
    assert cluster.traceparents["Get"] == [None, SAMPLED]
