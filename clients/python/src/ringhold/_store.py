"""The verbs of a STRONG keyspace."""

import inspect
import math
from collections.abc import AsyncIterator, Callable
from contextlib import aclosing, asynccontextmanager
from dataclasses import replace
from datetime import timedelta

from ._attempts import pauses
from ._calls import Calls
from ._errors import ConditionFailed, Error, Refused, halfway
from ._lock import Lock, acquire
from ._mirror import Mirror
from ._reads import entries_wanted, existing, for_one_call, pages
from ._snapshot import Snapshot, count
from ._values import Delete, Duration, Edit, Entry, Fence, Put, seconds, ttl_ms
from ._view import View, condition, fenced
from ._watch import Watch
from .v1 import kv_pb2 as wire


class Store[V]:
    """The keys with one prefix, named without it. A duration is a number of seconds or a timedelta."""

    def __init__(self, calls: Calls, view: View[V]) -> None:
        self._calls = calls
        self._view = view

    def within(self, timeout: Duration) -> Store[V]:
        """The same store with another time for each request and its retries."""
        return Store(replace(self._calls, timeout=seconds(timeout)), self._view)

    async def get(self, key: str) -> V | None:
        """The value, or None if the key is missing."""
        entry = await self.entry(key)
        return entry.value if entry else None

    async def entry(self, key: str) -> Entry[V] | None:
        """The value with its version and expiry."""
        answer = await self._get(key)
        return self._view.entry(answer.entry) if answer.HasField("entry") else None

    async def put(
        self,
        key: str,
        value: V,
        *,
        ttl: Duration | None = None,
        keep_ttl: bool = False,
        if_absent: bool = False,
        if_version: int | None = None,
        fence: Fence | None = None,
    ) -> int:
        """Returns the new version. Without `ttl` or `keep_ttl` the key never expires."""
        content, guard = self._view.encode(key, value), condition(fence, if_version, if_absent)
        if keep_ttl and ttl is not None:
            raise ValueError("nothing was sent: ttl and keep_ttl exclude each other; give one")
        calls = self._calls.relying_on(fence, if_version)
        if keep_ttl:
            return (await self._edit(calls, key, wire.EditRequest(value=content, condition=guard))).version
        request = wire.PutRequest(
            keyspace=self._view.keyspace, key=self._view.key(key), value=content, condition=guard, ttl_ms=ttl_ms(ttl)
        )
        return (await calls.write("Put", request, wire.PutResponse)).version

    async def delete(self, key: str, *, if_version: int | None = None, fence: Fence | None = None) -> bool:
        """Returns whether the key existed."""
        guard = condition(fence, if_version)
        request = wire.DeleteRequest(keyspace=self._view.keyspace, key=self._view.key(key), condition=guard)
        return (await self._calls.relying_on(fence, if_version).write("Delete", request, wire.DeleteResponse)).existed

    async def update(
        self, key: str, change: Callable[[V], V], *, initial: V | None = None, fence: Fence | None = None
    ) -> V:
        """Stores and returns `change(old)`, and keeps the time to live. A missing key counts as `initial`.

        `change` runs again if somebody else has written in between.
        """
        deadline, waits = self._calls.deadline(), pauses()
        store = Store(self._calls.relying_on(fence).together(), self._view)
        while True:
            if entry := await store.entry(key):
                value, version = change(entry.value), entry.version
            elif initial is not None:  # a copy, because `change` may alter it and then run again
                value, version = change(self._view.decode(key, self._view.encode(key, initial))), None
            else:
                raise Refused("KEY_MISSING", f"there is no key {key!r} to update; put it first, or give `initial`")
            if inspect.iscoroutine(value):
                value.close()
                raise TypeError("nothing was written: update does not await its function; give one without async")
            try:
                await store.put(key, value, keep_ttl=True, if_absent=not entry, if_version=version, fence=fence)
                return value
            except ConditionFailed:
                if self._calls.runtime.now() >= deadline:
                    raise
            await self._calls.runtime.sleep(next(waits) / 10)  # with longer pauses the loser would keep losing

    async def increment(self, key: str, by: int = 1, *, ttl: Duration | None = None, fence: Fence | None = None) -> int:
        """Returns the sum. A missing key counts as 0, and only then gets `ttl`."""
        increment = wire.EditRequest.Increment(by=by, ttl_ms=ttl_ms(ttl))
        request = wire.EditRequest(increment=increment, condition=condition(fence))
        return (await self._edit(self._calls.relying_on(fence), key, request)).number

    async def ttl(self, key: str) -> timedelta | None:
        """The time left. None if the key is missing or never expires."""
        return timedelta(milliseconds=(await self._get(key)).ttl_ms) or None

    async def expire(self, key: str, ttl: Duration, *, fence: Fence | None = None) -> bool:
        """Sets the time to live. False if the key is missing."""
        return await self._set_ttl(key, ttl, fence)

    async def persist(self, key: str, *, fence: Fence | None = None) -> bool:
        """Removes the time to live. False if the key is missing."""
        return await self._set_ttl(key, None, fence)

    async def get_many(self, *keys: str) -> dict[str, V]:
        """Those that exist, in the given order. They are no snapshot."""
        whole = [self._view.key(key) for key in keys]
        found = await existing(self._calls, self._view.keyspace, whole)
        return {name: self._view.decode(name, found[key].value) for name, key in zip(keys, whole) if key in found}

    async def delete_many(self, *keys: str, fence: Fence | None = None) -> int:
        """Returns how many existed. It is not atomic."""

        async def one_page() -> AsyncIterator[list[bytes]]:
            yield [self._view.key(key) for key in keys]

        return await self._delete(self._calls.relying_on(fence).together(), one_page(), fence)

    async def delete_prefix(self, prefix: str = "", *, fence: Fence | None = None) -> int:
        """Returns how many keys it deleted. It is not atomic."""
        if not self._view.key(prefix):
            raise Refused("INVALID_RANGE", "an empty prefix would delete the whole keyspace; give a prefix")
        # Not with DeleteRange: a late attempt of that could delete keys that were written afterwards (ADR 29).
        calls, request = self._calls.relying_on(fence).together(), self._view.scan(prefix)
        request.keys_only = True
        return await self._delete(calls, ([entry.key for entry in page] async for page in pages(calls, request)), fence)

    async def batch(self, *operations: Put[V] | Delete | Edit, fence: Fence | None = None) -> list[int]:
        """Applies all or none, and returns their versions."""
        steps = [self._view.operation(operation, fence) for operation in operations]
        request = wire.BatchRequest(keyspace=self._view.keyspace, operations=steps, scope=wire.BatchRequest.ATOMIC)
        calls = self._calls.relying_on(fence, *(operation.if_version for operation in operations))
        return list((await calls.write("Batch", request, wire.BatchResponse)).versions)

    async def scan(
        self,
        prefix: str = "",
        *,
        start: str | None = None,
        after: str | None = None,
        end: str | None = None,
        limit: int | None = None,
        reverse: bool = False,
    ) -> AsyncIterator[Entry[V]]:
        """The entries in the order of their keys, read page by page. They are no snapshot.

        The bounds are keys of this store, and `start <= key < end` in both directions. To go on where a scan with a
        `limit` has stopped, give its last key as `after`.
        """
        async for page in pages(self._calls, self._view.scan(prefix, start, after, end, reverse), limit):
            for entry in page:
                yield self._view.entry(entry)

    async def snapshot(
        self,
        prefix: str = "",
        *,
        start: str | None = None,
        after: str | None = None,
        end: str | None = None,
        limit: int | None = None,
        reverse: bool = False,
    ) -> AsyncIterator[Entry[V]]:
        """Like `scan`, but of one state that the whole cluster had. Taking it pauses all writes for a moment.

        After SNAPSHOT_ENDED, discard what you have read and begin again.
        """
        request = self._view.scan(prefix, start, after, end, reverse)
        left = entries_wanted(request, limit)
        async with aclosing(Snapshot(self._calls, request)) as snapshot:
            while left and snapshot.has_more:
                entries = (await snapshot.page()).entries
                for entry in entries[: int(min(left, len(entries)))]:
                    left -= 1
                    yield self._view.entry(entry)

    async def keys(
        self,
        prefix: str = "",
        *,
        start: str | None = None,
        after: str | None = None,
        end: str | None = None,
        limit: int | None = None,
        reverse: bool = False,
    ) -> AsyncIterator[str]:
        """Like `scan`, without the values."""
        request = self._view.scan(prefix, start, after, end, reverse)
        request.keys_only = True
        async for page in pages(self._calls, request, limit):
            for entry in page:
                yield self._view.name(entry.key)

    async def count(self, prefix: str = "", *, snapshot: bool = True) -> int:
        """The number of keys. The nodes scan them for it, in one snapshot of the cluster.

        With `snapshot=False` it pauses no writes, but may see half a transaction.
        """
        start, end = self._view.range(prefix)
        request = wire.CountRequest(keyspace=self._view.keyspace, start=start, end=end, no_snapshot=not snapshot)
        return await count(self._calls.together(), request)

    @asynccontextmanager
    async def watch(self, prefix: str = "", *, key: str | None = None, position: str = "") -> AsyncIterator[Watch[V]]:
        """The changes from the start of the block on, or after the `position` of an earlier watch.

        It watches all keys that begin with `prefix`, or else exactly one `key`.
        """
        if prefix and key is not None:
            raise ValueError("nothing was sent: prefix and key exclude each other; give one")
        start, end = self._view.range(prefix) if key is None else (self._view.key(key), self._view.key(key) + b"\0")
        request = wire.WatchRequest(keyspace=self._view.keyspace, start=start, end=end, position=position)
        watch = Watch(self._calls, self._view, request)
        try:
            if not position:
                await watch._fetch()
            yield watch
        finally:
            watch._close()

    @asynccontextmanager
    async def mirror(self) -> AsyncIterator[Mirror[V]]:
        """Loads all keys of the store into memory, and keeps them current during the block."""
        mirror = Mirror(self._calls, self._view)
        try:
            await mirror._load()
            self._calls.runtime.spawn(mirror._follow())
            yield mirror
        finally:
            mirror._close()

    @asynccontextmanager
    async def lock(
        self, key: str, *, ttl: Duration = 15, wait: Duration = math.inf, holder: V | None = None
    ) -> AsyncIterator[Lock]:
        """Holds `key` during the block, with the value `holder`. If this process dies, it is free after `ttl`.

        Raises ConditionFailed if the key is still taken after `wait`.
        """
        value = b"" if holder is None else self._view.encode(key, holder)
        request = wire.AcquireLeaseRequest(
            keyspace=self._view.keyspace, key=self._view.key(key), value=value, ttl_ms=ttl_ms(ttl)
        )
        lock = await acquire(self._calls, request, seconds(wait))
        try:
            yield lock
        finally:
            await lock._holding.release(self._calls.timeout)

    async def _get(self, key: str) -> wire.GetResponse:
        request = wire.GetRequest(keyspace=self._view.keyspace, key=self._view.key(key))
        return await self._calls.read("Get", request, wire.GetResponse)

    async def _edit(self, calls: Calls, key: str, request: wire.EditRequest) -> wire.EditResponse:
        request.keyspace, request.key = self._view.keyspace, self._view.key(key)
        return await calls.write("Edit", request, wire.EditResponse)

    async def _set_ttl(self, key: str, ttl: Duration | None, fence: Fence | None) -> bool:
        request = wire.EditRequest(ttl_ms=ttl_ms(ttl), condition=condition(fence))
        try:
            await self._edit(self._calls.relying_on(fence), key, request)
        except Refused as error:
            if error.reason == "NO_SUCH_KEY":
                return False
            raise
        return True

    async def _delete(self, calls: Calls, parts: AsyncIterator[list[bytes]], fence: Fence | None) -> int:
        deleted = 0
        try:
            async for keys in parts:
                done = 0
                while some := for_one_call(keys, done):
                    request = wire.DeleteManyRequest(keyspace=self._view.keyspace, keys=some, fence=fenced(fence))
                    deleted += sum((await calls.write("DeleteMany", request, wire.BatchResponse)).existed)
                    done += len(some)
        except Error as error:
            if deleted:
                raise halfway(deleted, error) from error
            raise
        return deleted
