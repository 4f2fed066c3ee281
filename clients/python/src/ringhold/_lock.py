"""A lease that renews itself."""

import logging
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ._calls import Calls
from ._errors import ConditionFailed, Error, Fenced, Indeterminate, Refused, Unavailable
from ._holdings import Holding
from ._nodes import ATTEMPT_SECONDS
from ._runtime import Caller
from ._values import Fence
from .v1 import kv_pb2 as wire

NODE_WAITS_SECONDS = 5.0
AFTER_FAILURE_SECONDS = 0.1
# A caller that was cancelled waits this long for each of the two calls that withdraw its request.
WITHDRAW_SECONDS = 1.0


class Lock:
    """A paused process can lose its lock without noticing, so only writes with `fence` are safe."""

    def __init__(self, calls: Calls, request: wire.AcquireLeaseRequest, token: int, asked_at: float) -> None:
        self.token = token
        self.fence = Fence(request.key, token, cluster=calls.cluster)
        self._ttl = request.ttl_ms / 1000
        # A renewal that waited long for a frozen node would cost the lock.
        attempt = min(ATTEMPT_SECONDS, self._ttl / 4)
        self._calls = replace(calls, timeout=2 * attempt, attempt_timeout=attempt)
        self._renewal = wire.RenewLeaseRequest(keyspace=request.keyspace, key=request.key, token=token)
        self._ended = calls.runtime.signal()
        # Counted from the request, not from the answer, so that it comes before the end on the shard.
        self._valid_until = asked_at + self._ttl
        self._owner = Caller()
        self._holding = Holding(calls, self._end, self._stop)

    @property
    def held(self) -> bool:
        """Whether this process still has it, as far as it knows. Once false, it stays false."""
        nodes = self._calls.nodes
        if nodes.forked:
            return False
        if self._left() <= 0 or nodes.closed or self.fence.cluster not in ("", nodes.cluster):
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
            if calls.nodes.closed:
                raise Unavailable("CLOSED", "the client was closed while it waited for the lock; connect a new one")
        except Fenced:
            self._holding.forget()
            raise
        except BaseException as error:
            if not await self._holding.release(calls.timeout) and isinstance(error, Error):
                message = f"the lock may stay taken for its ttl, because its first renewal failed: {error.message}"
                raise Indeterminate(error.reason, message, error.metadata) from None
            raise

    def _stop(self) -> bool:
        """A block that runs elsewhere may be in the middle of a step, so no other process may get the lock yet."""
        self._ended.set()
        return not self._owner.runs_elsewhere()

    async def _end(self, calls: Calls) -> bool:
        self._ended.set()
        return await release(calls, self._renewal.keyspace, self._renewal.key, self.token)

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
    """Waits for the lock, and starts its renewals."""
    calls = replace(calls, places=None)  # a renewal must not wait behind other calls, nor these behind a taken lock
    give_up = calls.runtime.now() + wait
    while True:
        asked_at = calls.runtime.now()
        request.wait_ms = round(1000 * min(max(give_up - asked_at, 0), NODE_WAITS_SECONDS))
        try:
            return await ask_once(calls.together(), request, asked_at)
        except (ConditionFailed, Fenced) as error:
            if calls.runtime.now() >= give_up:
                message = f"the lock {request.key.decode(errors='replace')} is taken; wait longer, or try again later"
                raise ConditionFailed("CONDITION_FAILED", message, error.metadata) from None


async def ask_once(calls: Calls, request: wire.AcquireLeaseRequest, asked_at: float) -> Lock:
    async def undo() -> None:
        await Holding(calls, partial(withdraw, request)).release(WITHDRAW_SECONDS)

    token = (await calls.write("AcquireLease", request, wire.PutResponse, undo)).version
    lock = Lock(calls, request, token, asked_at)
    await lock._begin(calls)
    try:
        calls.runtime.spawn(lock._keep())
    except RuntimeError as error:  # An exit handler can still use the lock for its time to live.
        logging.getLogger("ringhold").warning(
            "the lock %r is not renewed, and ends after its ttl: %s", request.key, error
        )
    return lock


async def withdraw(request: wire.AcquireLeaseRequest, calls: Calls) -> bool:
    """The caller has gone, but its request may have got the lock. A retry with the same identity tells the token."""
    request.wait_ms = 0
    try:
        token = (await calls.read("AcquireLease", request, wire.PutResponse)).version
    except Error as error:
        return isinstance(error, ConditionFailed)
    return await release(calls, request.keyspace, request.key, token)


async def release(calls: Calls, keyspace: str, key: bytes, token: int) -> bool:
    """False if the key may stay until its time to live ends."""
    request = wire.DeleteRequest(keyspace=keyspace, key=key, condition=wire.Condition(if_version=token))
    try:
        await calls.write("Delete", request, wire.DeleteResponse)
    except Error as error:
        return isinstance(error, ConditionFailed)
    return True
