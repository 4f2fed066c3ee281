"""Gives each request its deadline, its attempts and, if it writes, its identity."""

import asyncio
import math
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from functools import partial
from typing import TypeAlias, TypeVar

from google.protobuf.message import Message

from ._attempts import Attempts, Effect
from ._errors import Refused, Unavailable
from ._failure import Failure
from ._identity import RequestIds
from ._nodes import ATTEMPT_SECONDS, Nodes
from ._runtime import Runtime
from .v1 import kv_pb2 as wire

M = TypeVar("M", bound=Message)
Write: TypeAlias = (
    wire.PutRequest
    | wire.DeleteRequest
    | wire.EditRequest
    | wire.BatchRequest
    | wire.TxnRequest
    | wire.DeleteManyRequest
    | wire.AcquireLeaseRequest
)


@dataclass(frozen=True)
class Calls:
    nodes: Nodes
    timeout: float
    attempt_timeout: float = ATTEMPT_SECONDS
    ids: RequestIds = field(default_factory=RequestIds)
    places: asyncio.Semaphore | None = None  # threads are few enough without one

    def __post_init__(self) -> None:
        if not 0 < self.timeout < math.inf:
            raise ValueError(f"the timeout is {self.timeout} s, but must be finite and above 0")

    @property
    def runtime(self) -> Runtime:
        return self.nodes.runtime

    def deadline(self) -> float:
        return self.runtime.now() + self.timeout

    async def read(self, method: str, request: Message, answer: type[M]) -> M:
        async with self._place() as deadline:
            return answer.FromString(await self.retry(partial(self.nodes.call, method, request), Effect.NONE, deadline))

    async def page(self, request: wire.ScanRequest) -> wire.ScanPage:
        """Only the first, so that a slow or abandoned scan holds nothing on the node."""

        async def attempt(until: float) -> bytes:
            async with self.nodes.stream("Scan", request, until) as answers:
                return await answers.next(until - self.runtime.now())

        return await self.page_from(attempt)

    async def page_from(self, attempt: Callable[[float], Awaitable[bytes]]) -> wire.ScanPage:
        async with self._place() as deadline:
            return wire.ScanPage.FromString(await self.retry(attempt, Effect.NONE, deadline))

    async def write(self, method: str, request: Write, answer: type[M]) -> M:
        async with self._place() as deadline:
            try:
                return answer.FromString(await self._with_one_identity(method, request, deadline))
            except Refused as error:
                if error.reason != "SESSION_EXPIRED":
                    raise
            # The shard has forgotten this client. No attempt was applied, or the error would be Indeterminate.
            return answer.FromString(await self._with_one_identity(method, request, deadline))

    async def write_without_identity(self, method: str, request: Message, answer: type[M]) -> M:
        attempt = partial(self.nodes.call, method, request)
        async with self._place() as deadline:
            return answer.FromString(await self.retry(attempt, Effect.EACH_TIME, deadline))

    async def retry(self, attempt: Callable[[float], Awaitable[bytes]], effect: Effect, deadline: float) -> bytes:
        attempts = Attempts(effect, self.timeout if effect is Effect.EACH_TIME else self.attempt_timeout)
        while True:
            now = self.runtime.now()
            try:
                return await attempt(now + attempts.patience(deadline - now))
            except Failure as failure:
                pause = attempts.pause_after(failure, deadline - self.runtime.now())
            await self.runtime.sleep(pause)

    async def _with_one_identity(self, method: str, request: Write, deadline: float) -> bytes:
        identity = self.ids.open()
        try:
            request.identity.CopyFrom(identity)
            return await self.retry(partial(self.nodes.call, method, request), Effect.ONCE, deadline)
        finally:
            self.ids.close(identity)

    @asynccontextmanager
    async def _place(self) -> AsyncIterator[float]:
        """Gives the deadline. It counts from now on: a write that began with little time would end in doubt."""
        self.nodes.require_own_process()
        if self.places:
            try:
                async with asyncio.timeout(self.timeout):
                    await self.places.acquire()
            except TimeoutError:
                advice = "make fewer at once, or allow more time"
                raise Unavailable("CLIENT_BUSY", f"the call waited too long behind others; {advice}") from None
        try:
            yield self.deadline()
        finally:
            if self.places:
                self.places.release()
