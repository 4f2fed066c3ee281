"""The verbs of an AVAILABLE keyspace."""

from typing import Generic

from ._calls import Calls
from ._values import Siblings, V
from ._view import View
from .v1 import kv_pb2 as wire


class Available(Generic[V]):
    """A write returns what the key then holds. It is not retried once a node may have begun it."""

    def __init__(self, calls: Calls, view: View[V], r: int, w: int) -> None:
        self._calls = calls
        self._view = view
        self._r = r
        self._w = w

    async def get(self, key: str) -> Siblings[V]:
        """The concurrent values, the elements of a set, or the count of a counter."""
        request = wire.GetSiblingsRequest(keyspace=self._view.keyspace, key=self._view.key(key), r=self._r)
        return self._siblings(await self._calls.read("GetSiblings", request, wire.Siblings))

    async def put(self, key: str, value: V, *, context: str = "") -> Siblings[V]:
        """Without a context the value becomes a sibling of those that are there."""
        return await self._update(key, wire.UpdateRequest(put=self._view.codec.encode(value), context=context))

    async def replace(self, key: str, value: V) -> Siblings[V]:
        """Supersedes all values that the node finds."""
        return await self._update(key, wire.UpdateRequest(put=self._view.codec.encode(value), replace=True))

    async def delete(self, key: str, *, context: str = "") -> Siblings[V]:
        """Without a context it deletes all values that the node finds."""
        return await self._update(key, wire.UpdateRequest(delete=True, context=context))

    async def increment(self, key: str, by: int = 1) -> Siblings[V]:
        """For the policy COUNTER."""
        return await self._update(key, wire.UpdateRequest(increment=by))

    async def add(self, key: str, element: V) -> Siblings[V]:
        """For the policy ADD_WINS_SET."""
        return await self._update(key, wire.UpdateRequest(add=self._view.codec.encode(element)))

    async def remove(self, key: str, element: V, *, context: str = "") -> Siblings[V]:
        """For the policy ADD_WINS_SET."""
        return await self._update(key, wire.UpdateRequest(remove=self._view.codec.encode(element), context=context))

    async def _update(self, key: str, request: wire.UpdateRequest) -> Siblings[V]:
        request.keyspace, request.key, request.w = self._view.keyspace, self._view.key(key), self._w
        return self._siblings(await self._calls.write_without_identity("Update", request, wire.Siblings))

    def _siblings(self, answer: wire.Siblings) -> Siblings[V]:
        return Siblings([self._view.codec.decode(value) for value in answer.values], answer.context)
