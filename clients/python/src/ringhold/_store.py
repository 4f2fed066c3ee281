"""The verbs of a STRONG keyspace."""

import math
from collections.abc import AsyncIterator, Callable, Sequence
from contextlib import aclosing, asynccontextmanager
from dataclasses import replace
from datetime import timedelta
from itertools import accumulate
from typing import Generic

from ._attempts import pauses
from ._calls import Calls
from ._errors import ConditionFailed, Error, Refused, halfway
from ._lock import Lock, holding
from ._snapshot import snapshot_pages
from ._values import Delete, Duration, Entry, Fence, Put, V, seconds, ttl_ms
from ._view import View, condition, fenced
from ._watch import Watch, watching
from .v1 import kv_pb2 as wire

KEYS_PER_CALL = 1000
BYTES_PER_CALL = 1 << 20


class Store(Generic[V]):
    """The keys with one prefix, named without it. A duration is a number of seconds or a timedelta."""

    def __init__(self, calls: Calls, view: View[V]) -> None:
        self._calls = calls
        self._view = view

    def within(self, timeout: Duration) -> "Store[V]":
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
        if keep_ttl:
            return (await self._edit(key, wire.EditRequest(value=content, condition=guard))).version
        request = wire.PutRequest(
            keyspace=self._view.keyspace, key=self._view.key(key), value=content, condition=guard, ttl_ms=ttl_ms(ttl)
        )
        return (await self._calls.write("Put", request, wire.PutResponse)).version

    async def delete(self, key: str, *, if_version: int | None = None, fence: Fence | None = None) -> bool:
        """Returns whether the key existed."""
        guard = condition(fence, if_version)
        request = wire.DeleteRequest(keyspace=self._view.keyspace, key=self._view.key(key), condition=guard)
        return (await self._calls.write("Delete", request, wire.DeleteResponse)).existed

    async def update(
        self, key: str, change: Callable[[V], V], *, initial: V | None = None, fence: Fence | None = None
    ) -> V:
        """Stores and returns `change(old)`, and keeps the time to live. A missing key counts as `initial`.

        `change` runs again if somebody else has written in between.
        """
        deadline, waits = self._calls.deadline(), pauses()
        while True:
            if entry := await self.entry(key):
                value, version = change(entry.value), entry.version
            elif initial is not None:  # a copy, because `change` may alter it and then run again
                value, version = change(self._view.decode(key, self._view.encode(key, initial))), None
            else:
                raise Refused("KEY_MISSING", f"there is no key {key!r} to update; put it first, or give `initial`")
            try:
                await self.put(key, value, keep_ttl=True, if_absent=not entry, if_version=version, fence=fence)
                return value
            except ConditionFailed:
                if self._calls.runtime.now() >= deadline:
                    raise
            await self._calls.runtime.sleep(next(waits) / 10)  # with longer pauses the loser would keep losing

    async def increment(self, key: str, by: int = 1, *, ttl: Duration | None = None, fence: Fence | None = None) -> int:
        """Returns the sum. A missing key counts as 0, and only then gets `ttl`."""
        increment = wire.EditRequest.Increment(by=by, ttl_ms=ttl_ms(ttl))
        return (await self._edit(key, wire.EditRequest(increment=increment, condition=condition(fence)))).number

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
        answers: list[wire.GetResponse] = []
        while some := for_one_call(whole, len(answers)):
            request = wire.GetManyRequest(keyspace=self._view.keyspace, keys=some)
            answers += (await self._calls.read("GetMany", request, wire.GetManyResponse)).answers
        pairs = zip(keys, answers, strict=True)
        return {key: self._view.decode(key, answer.entry.value) for key, answer in pairs if answer.HasField("entry")}

    async def delete_many(self, *keys: str, fence: Fence | None = None) -> int:
        """Returns how many existed. It is not atomic."""

        async def one_page() -> AsyncIterator[list[bytes]]:
            yield [self._view.key(key) for key in keys]

        return await self._delete(one_page(), fence)

    async def delete_prefix(self, prefix: str = "", *, fence: Fence | None = None) -> int:
        """Returns how many keys it deleted. It is not atomic."""
        if not self._view.key(prefix):
            raise Refused("INVALID_RANGE", "an empty prefix would delete the whole keyspace; give a prefix")
        # Not with DeleteRange: a late attempt of that could delete keys that were written afterwards (ADR 29).
        pages = self._pages(prefix, keys_only=True)
        return await self._delete(([entry.key for entry in page] async for page in pages), fence)

    async def batch(self, *operations: Put[V] | Delete, fence: Fence | None = None) -> list[int]:
        """Applies all or none, and returns their versions."""
        steps = [self._view.operation(operation, fence) for operation in operations]
        request = wire.BatchRequest(keyspace=self._view.keyspace, operations=steps, scope=wire.BatchRequest.ATOMIC)
        return list((await self._calls.write("Batch", request, wire.BatchResponse)).versions)

    async def scan(self, prefix: str = "", *, reverse: bool = False) -> AsyncIterator[Entry[V]]:
        """The entries in the order of their keys, read page by page. They are no snapshot."""
        async for page in self._pages(prefix, reverse=reverse):
            for entry in page:
                yield self._view.entry(entry)

    async def snapshot(self, prefix: str = "", *, reverse: bool = False) -> AsyncIterator[Entry[V]]:
        """Like `scan`, but of one state that the whole cluster had. Taking it pauses all writes for a moment.

        After SNAPSHOT_ENDED, discard what you have read and begin again.
        """
        start, end = self._view.range(prefix)
        request = wire.ScanRequest(keyspace=self._view.keyspace, start=start, end=end, reverse=reverse)
        async with aclosing(snapshot_pages(self._calls, request)) as pages:
            async for page in pages:
                for entry in page.entries:
                    yield self._view.entry(entry)

    async def keys(self, prefix: str = "", *, reverse: bool = False) -> AsyncIterator[str]:
        """Like `scan`, without the values."""
        async for page in self._pages(prefix, reverse=reverse, keys_only=True):
            for entry in page:
                yield self._view.name(entry.key)

    async def count(self, prefix: str = "") -> int:
        """The number of keys. The nodes scan them for it."""
        start, end = self._view.range(prefix)
        request, keys = wire.CountRequest(keyspace=self._view.keyspace, start=start, end=end), 0
        while True:
            step = await self._calls.read("Count", request, wire.RangeStep)
            keys += step.keys
            if not step.HasField("resume"):
                return keys
            request.start = step.resume

    @asynccontextmanager
    async def watch(self, prefix: str = "", *, position: str = "") -> AsyncIterator[Watch[V]]:
        """The changes from the start of the block on, or after the `position` of an earlier watch."""
        start, end = self._view.range(prefix)
        request = wire.WatchRequest(keyspace=self._view.keyspace, start=start, end=end, position=position)
        async with watching(self._calls, self._view, request) as watch:
            yield watch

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
        async with holding(self._calls, request, seconds(wait)) as lock:
            yield lock

    async def _get(self, key: str) -> wire.GetResponse:
        request = wire.GetRequest(keyspace=self._view.keyspace, key=self._view.key(key))
        return await self._calls.read("Get", request, wire.GetResponse)

    async def _edit(self, key: str, request: wire.EditRequest) -> wire.EditResponse:
        request.keyspace, request.key = self._view.keyspace, self._view.key(key)
        return await self._calls.write("Edit", request, wire.EditResponse)

    async def _set_ttl(self, key: str, ttl: Duration | None, fence: Fence | None) -> bool:
        try:
            await self._edit(key, wire.EditRequest(ttl_ms=ttl_ms(ttl), condition=condition(fence)))
        except Refused as error:
            if error.reason == "NO_SUCH_KEY":
                return False
            raise
        return True

    async def _pages(
        self, prefix: str, *, reverse: bool = False, keys_only: bool = False
    ) -> AsyncIterator[Sequence[wire.Entry]]:
        start, end = self._view.range(prefix)
        request = wire.ScanRequest(
            keyspace=self._view.keyspace, start=start, end=end, reverse=reverse, keys_only=keys_only
        )
        # With one more than a page holds, the node tells where to resume and reads no further pages in vain.
        request.limit = KEYS_PER_CALL + 1
        while True:
            page = await self._calls.page(request)
            yield page.entries
            if not page.HasField("resume") and len(page.entries) < request.limit:
                return
            if reverse:
                request.end = page.resume or page.entries[-1].key
            else:
                request.start = page.resume or page.entries[-1].key + b"\0"

    async def _delete(self, pages: AsyncIterator[list[bytes]], fence: Fence | None) -> int:
        deleted = 0
        try:
            async for keys in pages:
                done = 0
                while some := for_one_call(keys, done):
                    request = wire.DeleteManyRequest(keyspace=self._view.keyspace, keys=some, fence=fenced(fence))
                    deleted += sum((await self._calls.write("DeleteMany", request, wire.BatchResponse)).existed)
                    done += len(some)
        except Error as error:
            if deleted:
                raise halfway(deleted, error) from error
            raise
        return deleted


def for_one_call(keys: list[bytes], start: int) -> list[bytes]:
    some = keys[start : start + KEYS_PER_CALL]
    sizes_before = accumulate(map(len, some), initial=0)
    return [key for key, before in zip(some, sizes_before) if before < BYTES_PER_CALL]
