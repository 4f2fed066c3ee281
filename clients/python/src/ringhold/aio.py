"""The client of Ringhold for asyncio. Errors, codecs and logins are those of `ringhold`."""

import asyncio
from collections.abc import Sequence
from typing import Self

from . import _sql
from ._available import Available
from ._calls import Calls
from ._holdings import release_all
from ._lock import Lock
from ._mirror import Mirror
from ._nodes import Nodes
from ._runtime import Tasks
from ._settings import Login, Tls, settings
from ._store import Store
from ._tracing import Traceparent
from ._transaction import Transaction, Work, transact
from ._values import BYTES, STRINGS, Codec, Duration, seconds, text
from ._view import View
from ._watch import Watch

__all__ = ["Available", "Client", "Keyspace", "Lock", "Mirror", "Store", "Transaction", "Watch", "connect"]

# Thousands of requests at once would all time out. A node that answers in time works on at least 320.
_REQUESTS_AT_ONCE = 256


class Keyspace:
    """A keyspace, or its keys with one prefix. Choose the type of the values to get a store."""

    def __init__(self, calls: Calls, name: str, prefix: str) -> None:
        self._calls = calls
        self._name = name
        self._prefix = prefix

    def prefix(self, prefix: str) -> Keyspace:
        return Keyspace(self._calls, self._name, self._prefix + text("a prefix", prefix))

    def strings(self) -> Store[str]:
        return self.codec(STRINGS)

    def bytes(self) -> Store[bytes]:
        return self.codec(BYTES)

    def codec[V](self, codec: Codec[V]) -> Store[V]:
        return Store(self._calls, View(self._name, self._prefix, codec))

    def available[V](self, codec: Codec[V], *, r: int = 0, w: int = 0) -> Available[V]:
        """For an AVAILABLE keyspace. A quorum of 0 is that of the keyspace."""
        return Available(self._calls, View(self._name, self._prefix, codec), r, w)


class Client:
    """One is enough for all tasks of an event loop."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls

    def keyspace(self, name: str) -> Keyspace:
        return Keyspace(self._calls, text("the name of a keyspace", name or ""), "")

    async def transact[R](self, work: Work[R]) -> R:
        """Runs `work`, and applies all its writes or none, at a moment when all that it has read still holds.

        After a conflict `work` runs again, so it should have no other effects. If the conflicts last until the timeout,
        it raises Unavailable with NOT_APPLIED. Reads may contradict each other until they are checked, so an exception
        of `work` is passed on only if they still hold.
        """
        return await transact(self._calls, work)

    async def sql(self, statement: str, *parameters: _sql.Parameter, snapshot: bool | None = None) -> _sql.SqlResult:
        """Runs a statement to its end, with one parameter for each `?`. One that may have written is not retried.

        A SELECT that aggregates, groups or sorts reads one snapshot of the cluster. `snapshot` overrides that.
        """
        return await _sql.run(self._calls, statement, parameters, snapshot)

    async def close(self) -> None:
        """Releases the client's locks and snapshots, and ends its watches and mirrors.

        A lock whose block runs in another thread or task is lost, but stays taken until that block or its ttl ends.
        Other attempts that are under way still get their answers.
        """
        if not self._calls.nodes.forked:
            # This comes first, so that no waiter of this client enters its block with a lock that is released here.
            self._calls.nodes.closed = True
            try:
                await release_all(self._calls.nodes)
            finally:
                await self._calls.nodes.disconnect()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()


def connect(
    endpoints: str | Sequence[str] | None = None,
    *,
    tls: Tls | None = None,
    login: Login | None = None,
    timeout: Duration = 10,
    traceparent: Traceparent | None = None,
) -> Client:
    """Like `ringhold.connect`."""
    nodes = Nodes(settings(endpoints, tls, login), Tasks(), traceparent)
    return Client(Calls(nodes, seconds(timeout), places=asyncio.Semaphore(_REQUESTS_AT_ONCE)))
