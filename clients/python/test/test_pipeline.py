"""Requests of asyncio tasks share calls, and each keeps its own outcome, deadline and cancellation."""

import asyncio
from collections.abc import Awaitable, Callable, Iterator
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial
from typing import Any

import grpc
import pytest
from fake_node import LOST, NO_LEADER, FakeCluster, Fault

from ringhold import STRINGS, ConditionFailed, Indeterminate, aio
from ringhold._calls import Calls
from ringhold._failure import Failure, Verdict
from ringhold._pipeline import GATHER_SECONDS, Pipeline
from ringhold.v1 import kv_pb2 as wire


@dataclass
class Call:
    keys: str
    until: float
    events: asyncio.Queue[Any] = field(default_factory=asyncio.Queue)
    cancelled: bool = False

    async def read(self) -> Any:
        if isinstance(event := await self.events.get(), Exception):
            raise event
        return event

    def cancel(self) -> None:
        self.cancelled = True

    def answer(self, key: str) -> None:
        one = wire.PipelineResponse.One(request=self.keys.index(key), put=wire.PutResponse())
        self.events.put_nowait(wire.PipelineResponse(responses=[one]).SerializeToString())


class Loop(asyncio.SelectorEventLoop):
    """Runs one pipeline, whose time passes and whose calls end only when a test says so. Each key is a letter."""

    def __init__(self) -> None:
        super().__init__()
        self.now = 0.0
        self.calls: list[Call] = []
        self.puts: dict[str, asyncio.Task[bytes]] = {}
        self.pipeline = Pipeline("node:1", self.time, self.shared)

    def time(self) -> float:
        return self.now

    def shared(self, request: Any, cluster: str, until: float) -> Call:
        self.calls.append(Call("".join(one.put.key.decode() for one in request.requests), until))
        return self.calls[-1]

    def alone(self, key: str, until: float) -> Awaitable[bytes]:
        self.calls.append(Call(key, until))
        return self.calls[-1].read()

    def put(self, keys: str, until: float = 3, cluster: str = "ours") -> None:
        for key in keys:
            request, alone = wire.PutRequest(key=key.encode()), partial(self.alone, key, until)
            self.puts[key] = self.create_task(self.pipeline.call("Put", request, cluster, until, alone))
        self.sent()

    def sent(self, after: float = 0) -> str:
        self.now += after
        for _ in range(5):
            self.run_until_complete(asyncio.sleep(0))
        return " ".join(call.keys for call in self.calls)

    def verdict(self, key: str) -> Verdict:
        self.sent()
        failure = self.puts[key].exception()
        assert isinstance(failure, Failure)
        return failure.verdict


@pytest.fixture
def loop() -> Iterator[Loop]:
    """It begins with two open calls."""
    with closing(Loop()) as loop:
        loop.put("abc")
        assert loop.sent() == "a bc"
        yield loop
        for task in loop.puts.values():
            task.cancel()
        loop.sent()
        assert not asyncio.all_tasks(loop)


def test_requests_gather_until_a_call_ends(loop: Loop) -> None:
    loop.put("d")
    loop.put("e")
    assert loop.sent() == "a bc"
    loop.calls[0].events.put_nowait(b"")
    assert loop.sent() == "a bc de"


def test_blocked_requests_do_not_hold_up_others(loop: Loop) -> None:
    loop.put("de")
    assert loop.sent(after=GATHER_SECONDS) == "a bc de"
    loop.put("f")
    loop.calls[1].answer("c")
    assert loop.sent() == "a bc de f" and loop.puts["c"].done()


def test_a_call_has_one_cluster_and_ends_by_each_deadline(loop: Loop) -> None:
    for keys, until in {"d": 3.01, "e": 3, "fg": 1, "h": 0.01}.items():
        loop.put(keys, until)
    loop.put("ij", 3.02, "new")
    assert loop.sent(after=GATHER_SECONDS) == "a bc h fg ed ij"
    assert [call.until for call in loop.calls[2:]] == [0.01, 1, 3, 3.02]


def test_a_request_that_is_cancelled_or_late_is_not_sent(loop: Loop) -> None:
    loop.put("def")
    loop.put("gh", until=1)
    loop.puts["d"].cancel()
    assert loop.sent(after=1) == "a bc ef"
    assert loop.verdict("g") is loop.verdict("h") is Verdict.NOT_NOW


def test_a_call_is_cancelled_only_with_its_last_request(loop: Loop) -> None:
    for key in "bc":
        loop.puts[key].cancel()
        loop.sent()
        assert loop.calls[1].cancelled == (key == "c")


REFUSAL = grpc.aio.AioRpcError(grpc.StatusCode.UNIMPLEMENTED, grpc.aio.Metadata(), grpc.aio.Metadata())


@pytest.mark.parametrize("ending", [None, b"\xff", REFUSAL])
def test_a_call_that_has_begun_leaves_the_unanswered_in_doubt(loop: Loop, ending: object) -> None:
    loop.calls[1].answer("b")
    loop.calls[1].events.put_nowait(ending)
    assert loop.verdict("c") is Verdict.IN_DOUBT and loop.puts["b"].result() == b""


def at_once(cluster: FakeCluster, call: Callable[[aio.Keyspace, int], Awaitable[object]], rounds: int = 1) -> list[Any]:
    """Makes five calls at the same time in each round."""

    async def run() -> list[Any]:
        async with aio.connect(cluster.start(), timeout=120) as client:
            keyspace, results = client.keyspace(""), []
            await keyspace.strings().get("connected")
            for _ in range(rounds):
                results += await asyncio.gather(*(call(keyspace, n) for n in range(5)), return_exceptions=True)
            return results

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("ringhold._runtime.Tasks.now", lambda _: 0.0)
        patch.setattr(aio, "Calls", partial(Calls, attempt_timeout=60))
        return asyncio.run(run())


def test_each_request_gets_its_own_outcome(cluster: FakeCluster) -> None:
    cluster.write(b"2", b"")
    results = at_once(cluster, lambda keyspace, n: keyspace.strings().put(str(n), "", if_absent=True))
    assert isinstance(results.pop(2), ConditionFailed)
    assert results == [cluster.entries[b"%d" % n].version for n in (0, 1, 3, 4)]
    assert [len(call.requests) for call in cluster.requests["Pipeline"]] == [4]


def test_reads_do_not_gather_with_writes(cluster: FakeCluster) -> None:
    at_once(cluster, lambda keyspace, n: keyspace.strings().get("k") if n > 2 else keyspace.strings().put("k", ""))
    assert [one.WhichOneof("request") for call in cluster.requests["Pipeline"] for one in call.requests] == ["put"] * 2


@pytest.mark.parametrize("ignored", [[], pytest.param(["identity"], id="control")])
def test_writes_whose_shared_call_is_lost_are_applied_once(cluster: FakeCluster, ignored: list[str]) -> None:
    cluster.script["Pipeline"], cluster.ignored = [LOST], ignored
    assert max(at_once(cluster, lambda keyspace, _: keyspace.strings().increment("n"))) == (9 if ignored else 5)


@pytest.mark.parametrize(("fault", "in_doubt"), [(LOST, 4), (NO_LEADER, 0)])
def test_a_write_without_identity_is_repeated_only_if_refused(
    cluster: FakeCluster, fault: Fault, in_doubt: int
) -> None:
    cluster.script["Pipeline"] = [fault]
    results = at_once(cluster, lambda keyspace, _: keyspace.available(STRINGS).put("k", ""))
    assert sum(isinstance(result, Indeterminate) for result in results) == in_doubt
    assert (results.count(None), len(cluster.requests["Update"])) == (5 - in_doubt, 5)


@pytest.mark.parametrize("knows_pipeline", [False, True])
def test_an_older_node_gets_single_calls(cluster: FakeCluster, knows_pipeline: bool) -> None:
    if knows_pipeline:
        cluster.unknown_in_pipeline = "edit"
    else:
        cluster.script["Pipeline"] = [Fault(code=grpc.StatusCode.UNIMPLEMENTED)]
    sums = at_once(cluster, lambda keyspace, _: keyspace.strings().increment("n"), rounds=2)
    assert (sorted(sums), len(cluster.requests["Pipeline"])) == (list(range(1, 11)), 1)
