"""A transaction lives in the client: it reads, keeps its writes, and sends them with a check of all that it has read."""

import inspect
from collections.abc import Awaitable, Callable
from dataclasses import replace
from typing import TypeAlias, TypeVar

from ._attempts import pauses
from ._calls import Calls
from ._errors import ConditionFailed, Indeterminate, Refused, Unavailable
from ._nodes import Operation
from ._store import Store
from ._values import Duration, Fence, V, checked, ttl_ms, wrong_type
from .v1 import kv_pb2 as wire

R = TypeVar("R")
Place: TypeAlias = tuple[str, bytes]  # a keyspace and a key
Work: TypeAlias = Callable[["Transaction"], Awaitable[R]]


class Transaction:
    """One run of the function of `transact`, over any stores of its client. It has no scans."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls
        self._reads: dict[Place, wire.GetResponse] = {}
        self._writes: dict[Place, wire.TxnRequest.Write] = {}
        self._fences: set[tuple[str, bytes, int]] = set()
        self._clusters_of_fences: set[str] = set()
        self._ended = False

    async def get(self, store: "Store[V]", key: str) -> V | None:
        """What the transaction has written to the key, or else what it has first read there. None if it is missing."""
        place = self._place(store, key)
        if (written := self._writes.get(place)) is not None:
            return None if written.delete else store._view.decode(key, written.put)
        if place not in self._reads:
            bound = Store(replace(store._calls, operation=self._calls.operation), store._view)
            self._reads.setdefault(place, await bound._get(key))  # another task may have read it meanwhile
        read = self._reads[place]
        return store._view.decode(key, read.entry.value) if read.HasField("entry") else None

    def put(
        self, store: "Store[V]", key: str, value: V, *, ttl: Duration | None = None, fence: Fence | None = None
    ) -> None:
        """Takes effect at the commit. Without `ttl` the key never expires."""
        if fence and checked(fence).attach:
            raise ValueError("nothing was sent: a transaction cannot attach a key to a lock; put it outside of it")
        place = self._place(store, key)
        self._write(place, wire.TxnRequest.Write(put=store._view.encode(key, value), ttl_ms=ttl_ms(ttl)), fence)

    def delete(self, store: "Store[V]", key: str, *, fence: Fence | None = None) -> None:
        """Takes effect at the commit."""
        self._write(self._place(store, key), wire.TxnRequest.Write(delete=True), fence)

    def _place(self, store: Store[V], key: str) -> Place:
        if self._ended:
            raise ValueError("nothing was sent: this run of the transaction has ended; use it only inside its function")
        if not isinstance(store, Store) or store._calls.nodes is not self._calls.nodes:
            raise ValueError("nothing was sent: a transaction takes only the stores of STRONG keyspaces of its client")
        return store._view.keyspace or "default", store._view.key(key)

    def _write(self, place: Place, write: wire.TxnRequest.Write, fence: Fence | None) -> None:
        write.keyspace, write.key = place
        self._writes[place] = write
        if fence:
            self._fences.add((write.keyspace, checked(fence).lease, fence.token))
            self._clusters_of_fences.add(fence.cluster or self._calls.nodes.cluster)

    async def _run(self, work: Work[R]) -> R:
        try:
            pending = work(self)
            if not inspect.isawaitable(pending):
                require_has_run(pending, self)
                raise TypeError("nothing was written: ringhold.aio awaits the function of transact; use async def")
            return require_has_run(await pending, self)
        finally:
            self._ended = True

    async def _validate(self) -> bool:
        """Whether all reads still hold."""
        self._writes.clear()
        self._fences.clear()
        self._clusters_of_fences.clear()
        return await self._commit()

    async def _commit(self) -> bool:
        """False if a read no longer holds."""
        request = wire.TxnRequest(writes=self._writes.values())
        for (keyspace, key), read in self._reads.items():
            if read.HasField("entry"):
                request.checks.add(keyspace=keyspace, key=key, if_version=read.entry.version)
            else:
                request.checks.add(keyspace=keyspace, key=key, if_absent=True)
        for keyspace, key, token in self._fences:
            request.checks.add(keyspace=keyspace, key=key, if_held=token)
        clusters = {self._calls.cluster, *self._clusters_of_fences} - {""}
        if len(clusters) > 1:
            raise Refused("WRONG_CLUSTER", "a fence of the transaction is from another cluster; take the lock again")
        try:
            if request.writes:
                await replace(self._calls, operation=Operation(min(clusters, default=""))).write(
                    "Txn", request, wire.TxnResponse
                )
            elif request.checks:
                await self._calls.read("Txn", request, wire.TxnResponse)
        except ConditionFailed:
            return False
        return True


def require_function(work: object) -> None:
    if not callable(work):
        raise wrong_type("the work of transact", "a function", work, "give the function itself, and do not call it")


def require_has_run(result: R, transaction: object) -> R:
    """A generator or coroutine that still holds the transaction would do its work only after the commit."""
    frame = None
    if inspect.isgenerator(result):
        frame = result.gi_frame
    elif inspect.isasyncgen(result):
        frame = result.ag_frame
    elif inspect.iscoroutine(result):
        frame = result.cr_frame
    # A decorator holds the transaction in the tuple of its arguments.
    held = (value if isinstance(value, tuple) else (value,) for value in frame.f_locals.values()) if frame else ()
    if not any(each is transaction for values in held for each in values):
        return result
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError("nothing was written: the function of transact has returned a coroutine; await it there")
    raise TypeError(
        "nothing was written: the function of transact has returned a generator, whose code has not run; "
        "return a list instead of using yield"
    )


async def transact(calls: Calls, work: Work[R]) -> R:
    require_function(work)
    calls = calls.together()
    deadline, waits, runs = calls.deadline(), pauses(), 0
    while True:
        transaction, runs = Transaction(calls), runs + 1
        try:
            result = await transaction._run(work)
        except (Unavailable, Indeterminate):  # these do not follow from the data
            raise
        except Exception:
            if await transaction._validate():
                raise
        else:
            if await transaction._commit():
                return result
        pause = next(waits)
        if calls.runtime.now() + pause >= deadline:
            what = f"others changed what the transaction had read, in each of its {runs} runs"
            raise Unavailable("NOT_APPLIED", f"{what}; read fewer keys, or allow more time")
        await calls.runtime.sleep(pause)
