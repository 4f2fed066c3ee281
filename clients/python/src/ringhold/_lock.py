"""A lease that renews itself."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import replace

from ._calls import Calls
from ._errors import ConditionFailed, Error, Fenced, Indeterminate, Refused, Unavailable
from ._nodes import ATTEMPT_SECONDS
from ._values import Fence
from .v1 import kv_pb2 as wire

NODE_WAITS_SECONDS = 5.0
AFTER_FAILURE_SECONDS = 0.1


class Lock:
    """A paused process can lose its lock without noticing, so only writes with `fence` are safe."""

    def __init__(self, calls: Calls, request: wire.AcquireLeaseRequest, token: int, asked_at: float) -> None:
        self.token = token
        self.fence = Fence(request.key, token)
        self._ttl = request.ttl_ms / 1000
        # A renewal that waited long for a frozen node would cost the lock.
        attempt = min(ATTEMPT_SECONDS, self._ttl / 4)
        self._calls = replace(calls, timeout=2 * attempt, attempt_timeout=attempt)
        self._renewal = wire.RenewLeaseRequest(keyspace=request.keyspace, key=request.key, token=token)
        self._ended = calls.runtime.signal()
        # Counted from the request, not from the answer, so that it comes before the end on the shard.
        self._valid_until = asked_at + self._ttl

    @property
    def held(self) -> bool:
        """Whether this process still has it, as far as it knows. Once false, it stays false."""
        if self._calls.nodes.forked:
            return False
        if self._left() <= 0:
            self._ended.set()
        return not self._ended.is_set()

    async def lost(self) -> None:
        """Returns when the lock is released, or may be lost."""
        while self.held:
            await self._ended.within(self._left())

    def _left(self) -> float:
        return self._valid_until - self._calls.runtime.now()

    def _until_renewal(self) -> float:
        return self._left() - self._ttl * 3 / 4

    async def _renew(self, calls: Calls) -> None:
        asked_at = calls.runtime.now()
        await calls.read("RenewLease", self._renewal, wire.PutResponse)
        self._valid_until = asked_at + self._ttl

    async def _begin(self, calls: Calls) -> None:
        """The wait uses up time that the holder counts on, and so do the retries of a renewal."""
        deadline = calls.deadline()
        try:
            while self._left() < self._ttl / 2:
                if calls.runtime.now() >= deadline:
                    raise Unavailable("TIMEOUT", "each renewal took over half of the lock's ttl; give a longer one")
                await self._renew(calls)
        except Fenced:
            raise
        except BaseException as error:
            if not await self._release(calls) and isinstance(error, Error):
                message = f"the lock may stay taken for its ttl, because its first renewal failed: {error.message}"
                raise Indeterminate(error.reason, message, error.metadata) from None
            raise

    async def _release(self, calls: Calls) -> bool:
        """False if the key may stay until its time to live ends."""
        self._ended.set()
        only_ours = wire.Condition(if_version=self.token)
        request = wire.DeleteRequest(keyspace=self._renewal.keyspace, key=self._renewal.key, condition=only_ours)
        try:
            await calls.write("Delete", request, wire.DeleteResponse)
        except Error as error:
            return isinstance(error, ConditionFailed)
        return True

    async def _keep(self) -> None:
        try:
            while True:
                await self._ended.within(max(self._until_renewal(), AFTER_FAILURE_SECONDS))
                if not self.held:
                    return
                with suppress(Unavailable):
                    await self._renew(self._calls)
        except Refused:
            return
        finally:
            self._ended.set()


async def acquire(calls: Calls, request: wire.AcquireLeaseRequest, wait: float) -> Lock:
    give_up = calls.runtime.now() + wait
    while True:
        asked_at = calls.runtime.now()
        request.wait_ms = round(1000 * min(max(give_up - asked_at, 0), NODE_WAITS_SECONDS))
        try:
            token = (await calls.write("AcquireLease", request, wire.PutResponse)).version
            lock = Lock(calls, request, token, asked_at)
            await lock._begin(calls)
            return lock
        except (ConditionFailed, Fenced) as error:
            if calls.runtime.now() >= give_up:
                message = f"the lock {request.key.decode(errors='replace')} is taken; wait longer, or try again later"
                raise ConditionFailed("CONDITION_FAILED", message, error.metadata) from None


@asynccontextmanager
async def holding(calls: Calls, request: wire.AcquireLeaseRequest, wait: float) -> AsyncIterator[Lock]:
    calls = replace(calls, places=None)  # a renewal must not wait behind other calls, nor these behind a taken lock
    lock = await acquire(calls, request, wait)
    try:
        calls.runtime.spawn(lock._keep())
        yield lock
    finally:
        if not calls.nodes.forked:
            await lock._release(calls)
