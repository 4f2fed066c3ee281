"""The identities under which shards apply a write once (ADR 3)."""

import os
import threading

from .v1 import kv_pb2 as wire

# A shard keeps so many answers of a client. A request further ahead would make it forget one that a retry needs.
WINDOW = 4096


class RequestIds:
    def __init__(self) -> None:
        self._client = os.urandom(16)
        self._guard = threading.RLock()  # The garbage collector may release a forgotten lock while we hold it.
        self._next = 1
        self._open: dict[int, None] = {}  # in rising order

    def open(self, issued_at_ms: int) -> wire.RequestIdentity:
        with self._guard:
            if self._next - next(iter(self._open), self._next) >= WINDOW:
                # Waiting for room would let one stuck shard stop the writes to all others.
                self._client, self._next, self._open = os.urandom(16), 1, {}
            client, number = self._client, self._next
            self._next += 1
            self._open[number] = None
            oldest = next(iter(self._open))
        return wire.RequestIdentity(
            client_id=client, request_id=number, acknowledged_below=oldest, issued_at_ms=issued_at_ms
        )

    def close(self, identity: wire.RequestIdentity) -> None:
        """The request will not be sent again."""
        with self._guard:
            if identity.client_id == self._client:
                del self._open[identity.request_id]
