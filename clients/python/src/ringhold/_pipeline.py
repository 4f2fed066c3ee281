"""Lets the small requests of asyncio tasks share calls, because a call costs both sides more than such a request."""

import asyncio
import math
from collections.abc import Awaitable, Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import islice

import grpc
from google.protobuf.message import Message

from ._failure import Failure, Verdict, diagnose, diagnose_status
from ._runtime import Stream
from .v1 import kv_pb2 as wire

# The methods that can share a call, and their fields in PipelineRequest.One.
FIELDS = {
    "Get": "get",
    "Put": "put",
    "Delete": "delete",
    "Edit": "edit",
    "Txn": "txn",
    "GetSiblings": "get_siblings",
    "Update": "update",
}
OPEN_CALLS = 2
# A call that has been open for this long may be waiting for a lock, so further requests no longer wait for it.
GATHER_SECONDS = 0.01
# A request with less time than this cannot afford to gather.
REQUEST_SECONDS_MIN = 0.05
REQUEST_BYTES_MAX = 16 << 10
# Proxies often refuse a message above 1 MiB. The client's limit on requests at once bounds their number in a call.
CALL_BYTES_MAX = 512 << 10
# A call has the earliest deadline of its requests. That may cost the others this share of their attempt's time.
DEADLINE_TOLERANCE = 0.05


@dataclass(eq=False)
class Pending:
    method: str
    request: Message
    size: int
    cluster: str
    until: float
    # None means that nothing was done, and that the request has to go in a call of its own.
    outcome: asyncio.Future[bytes | Failure | None] = field(default_factory=asyncio.Future)
    abandon: Callable[[], None] | None = None

    def end(self, outcome: bytes | Failure | None) -> None:
        if not self.outcome.done():
            self.outcome.set_result(outcome)


def groups(requests: Iterable[Pending], now: float) -> Iterator[list[Pending]]:
    """Divides requests into calls. A call has one deadline, and names one cluster."""
    group: list[Pending] = []
    size = 0
    for each in sorted(requests, key=lambda each: each.until):
        if group and (
            each.until - group[0].until > DEADLINE_TOLERANCE * (each.until - now)
            or each.cluster != group[0].cluster
            or size + each.size > CALL_BYTES_MAX
        ):
            yield group
            group, size = [], 0
        group.append(each)
        size += each.size
    if group:
        yield group


class Pipeline:
    """Carries either the reads or the writes of one link, so that a read never waits for a disk."""

    def __init__(self, address: str, now: Callable[[], float], start: Callable[[Message, str, float], Stream]) -> None:
        """`start` begins a shared call, given its request, its cluster and its deadline."""
        self._address = address
        self._now = now
        self._start = start
        self._methods = set(FIELDS)
        self._under_way = 0
        self._gathered: list[Pending] = []
        self._timer: asyncio.Handle | None = None
        # When each open call began, the oldest first. This also keeps the tasks of shared calls alive.
        self._open: dict[object, float] = {}

    async def call(
        self, method: str, request: Message, cluster: str, until: float, alone: Callable[[], Awaitable[bytes]]
    ) -> bytes:
        size = request.ByteSize()
        if method not in self._methods or size > REQUEST_BYTES_MAX or until - self._now() < REQUEST_SECONDS_MIN:
            return await alone()
        self._under_way += 1
        try:
            if self._under_way > 1:
                if (answer := await self._gather(Pending(method, request, size, cluster, until))) is not None:
                    return answer
                if self._now() >= until:
                    advice = "do not block the event loop, or allow more time"
                    raise Failure(Verdict.NOT_NOW, "CLIENT_BUSY", f"the time ended before the call was sent; {advice}")
            self._open[alone] = self._now()
            return await alone()
        finally:
            self._under_way -= 1
            self._call_ended(alone)

    async def _gather(self, pending: Pending) -> bytes | None:
        self._gathered.append(pending)
        if len(self._gathered) == 1:
            self._schedule()
        try:
            outcome = await pending.outcome
        except asyncio.CancelledError:
            if pending.abandon:
                pending.abandon()
            raise
        finally:
            pending.abandon = None  # Otherwise a reference cycle would keep all answers of the call in memory.
        if isinstance(outcome, Failure):
            raise replace(outcome)  # Each task needs an exception of its own, for its own traceback.
        return outcome

    def _call_ended(self, call: object) -> None:
        if self._open.pop(call, None) is not None and self._gathered:
            self._schedule()

    def _schedule(self) -> None:
        """Even with room for a call, the tasks that are ready to run get the chance to join it."""
        if self._timer:
            self._timer.cancel()
        began = next(islice(reversed(self._open.values()), OPEN_CALLS - 1, None), -math.inf)
        loop = self._gathered[0].outcome.get_loop()
        if not loop.is_closed():  # The garbage collector ends the calls that a closed loop has left behind.
            self._timer = loop.call_later(max(began + GATHER_SECONDS - self._now(), 0), self._flush)

    def _flush(self) -> None:
        gathered, self._gathered, self._timer = self._gathered, [], None
        for group in groups(gathered, self._now()):
            if len(group) == 1:
                group[0].end(None)
                continue
            task = asyncio.create_task(self._share(group))
            self._open[task] = self._now()
            task.add_done_callback(partial(self._shared_call_ended, group))
            for each in group:
                each.abandon = partial(cancel_if_abandoned, task, group)

    def _shared_call_ended(self, group: list[Pending], task: asyncio.Task[Failure | None]) -> None:
        self._call_ended(task)
        if task.cancelled():
            rest: Failure | None = self._unanswered("it was cancelled")
        else:
            rest = self._unanswered(str(task.exception())) if task.exception() else task.result()
        for each in group:
            each.end(rest)

    async def _share(self, group: list[Pending]) -> Failure | None:
        """Hands out the answers as they come, and returns the outcome of the requests that got none."""
        group = [each for each in group if not each.outcome.done()]
        if not group or self._now() >= group[0].until:
            return None
        request = wire.PipelineRequest()
        for each in group:
            request.requests.add(**{FIELDS[each.method]: each.request})
        call, answered, last = self._start(request, group[0].cluster, group[0].until), 0, wire.PipelineResponse()
        try:
            while isinstance(content := await call.read(), bytes):
                message = wire.PipelineResponse.FromString(content)
                answered += len(message.responses)
                if answered < len(group):
                    self._hand_out(message, group)
                    if is_abandoned(group):
                        break
                else:
                    # The end of the call follows at once. Its last callers wait for it, or their program could
                    # stop its event loop while this task still runs.
                    last = message
            return self._unanswered("the node left it out")
        except grpc.RpcError as error:
            return self._outcome_of_call(diagnose(error, self._address), has_begun=answered > 0)
        finally:
            call.cancel()
            self._hand_out(last, group)

    def _hand_out(self, message: wire.PipelineResponse, group: list[Pending]) -> None:
        for one in message.responses:
            pending, kind = group[one.request], one.WhichOneof("response")
            if kind and kind != "error":
                pending.end(getattr(one, kind).SerializeToString())
            elif (failure := diagnose_status(one.error, self._address)).reason == "UNKNOWN_REQUEST":
                self._methods.discard(pending.method)  # An older node takes fewer kinds of requests in a shared call.
                pending.end(None)
            else:
                pending.end(failure)

    def _outcome_of_call(self, failure: Failure, *, has_begun: bool) -> Failure | None:
        if has_begun:
            return replace(failure, verdict=Verdict.IN_DOUBT)
        # An older node does not know shared calls, and a proxy may allow only the methods that it knows.
        if failure.reason in ("NOT_RINGHOLD", "PERMISSION_DENIED"):
            self._methods.clear()
            return None
        return failure

    def _unanswered(self, why: str) -> Failure:
        return Failure(Verdict.IN_DOUBT, "SERVER_FAILED", f"a call to {self._address} ended without the answer: {why}")


def is_abandoned(group: list[Pending]) -> bool:
    return all(each.outcome.done() for each in group)


def cancel_if_abandoned(task: asyncio.Task[Failure | None], group: list[Pending]) -> None:
    if is_abandoned(group):
        task.cancel()
