"""What the client makes of the answers and frames of a proxy.

gRPC's specification lets it repeat a call whose stream was refused. The client relies on grpcio not doing that.
"""

import asyncio
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import pytest
from fake_node import FakeCluster
from resetting_proxy import Ending, ResettingProxy, refuse, retire_after_and_close, retire_before

import ringhold
from ringhold import STRINGS, Indeterminate, aio
from ringhold._failure import PROXY_ANSWER, Verdict, of_transport

STATEMENT = "UPDATE default SET n = n + 1"
TIMEOUT = 120


@pytest.mark.parametrize(
    ("status", "verdict", "setting"),
    [(413, Verdict.REFUSED, "client_max_body_size"), (502, Verdict.IN_DOUBT, "proto h2")],
)
def test_the_answer_of_a_proxy_names_its_setting(status: int, verdict: Verdict, setting: str) -> None:
    failure = of_transport("UNKNOWN", f"{PROXY_ANSWER}{status}", "proxy:7400")
    assert failure.verdict is verdict
    assert setting in failure.message


def blocking_sql(address: str) -> None:
    with ringhold.connect(address, timeout=TIMEOUT) as client:
        client.sql(STATEMENT)


def blocking_update(address: str) -> None:
    with ringhold.connect(address, timeout=TIMEOUT) as client:
        client.keyspace("likes").available(STRINGS).increment("n")


def asyncio_sql(address: str) -> None:
    async def write() -> None:
        async with aio.connect(address, timeout=TIMEOUT) as client:
            await client.sql(STATEMENT)

    asyncio.run(write())


def asyncio_update(address: str) -> None:
    async def write() -> None:
        async with aio.connect(address, timeout=TIMEOUT) as client:
            await client.keyspace("likes").available(STRINGS).increment("n")

    asyncio.run(write())


def asyncio_shared_updates(address: str) -> None:
    """Writes share a call only while another write is under way."""

    async def write() -> None:
        async with aio.connect(address, timeout=TIMEOUT) as client:
            likes = client.keyspace("likes").available(STRINGS)
            await likes.get("connected")
            blocked = asyncio.ensure_future(client.keyspace("default").strings().put("blocked", ""))
            try:
                await asyncio.gather(*map(likes.increment, "ab"))
            finally:
                blocked.cancel()

    asyncio.run(write())


@dataclass(frozen=True)
class Write:
    method: str
    send: Callable[[str], None]

    def send_and_end(self, ending: Ending, cluster: FakeCluster, proxy: ResettingProxy) -> None:
        # The proxy ends the next call that is answered, so a put beside the write must get no answer.
        done = threading.Event()
        cluster.script["Put"] = [done.wait] * 10
        cluster.script[self.method] = [lambda: proxy.endings.append(ending)]
        try:
            self.send(proxy.address)
        finally:
            done.set()


each_write = pytest.mark.parametrize(
    "write",
    [
        pytest.param(Write("Sql", blocking_sql), id="blocking SQL"),
        pytest.param(Write("Update", blocking_update), id="blocking update"),
        pytest.param(Write("Sql", asyncio_sql), id="asyncio SQL"),
        pytest.param(Write("Update", asyncio_update), id="asyncio update"),
        pytest.param(Write("Pipeline", asyncio_shared_updates), id="asyncio shared updates"),
    ],
)


@pytest.fixture
def proxy(cluster: FakeCluster) -> Iterator[ResettingProxy]:
    with ResettingProxy(cluster.start()) as proxy:
        yield proxy


@each_write
@pytest.mark.parametrize("ending", [refuse, retire_after_and_close])
def test_a_write_without_identity_is_not_repeated_if_a_node_may_have_it(
    cluster: FakeCluster, proxy: ResettingProxy, write: Write, ending: Ending
) -> None:
    with pytest.raises(Indeterminate, match="CONNECTION_LOST"):
        write.send_and_end(ending, cluster, proxy)
    assert len(cluster.requests[write.method]) == 1


@each_write
def test_a_write_goes_on_when_its_connection_is_retired(
    cluster: FakeCluster, proxy: ResettingProxy, write: Write
) -> None:
    """A real proxy would not have passed the first attempt on."""
    write.send_and_end(retire_before, cluster, proxy)
    assert len(cluster.requests[write.method]) == 2
