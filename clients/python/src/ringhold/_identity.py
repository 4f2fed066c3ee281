"""The identities under which shards apply a write once (ADR 3)."""

import os
import threading
import time

from .v1 import kv_pb2 as wire

# A shard keeps so many answers of a client. A request further ahead would make it forget one that a retry needs.
WINDOW = 4096


class RequestIds:
    def __init__(self) -> None:
        self._client = os.urandom(16)
        self._guard = threading.Lock()
        self._next = 1
        self._open: dict[int, None] = {}  # in rising order

    def open(self) -> wire.RequestIdentity | None:
        """None while the window is full."""
        with self._guard:
            number = self._next
            oldest = next(iter(self._open), number)
            if number - oldest >= WINDOW:
                return None
            self._next += 1
            self._open[number] = None
        return wire.RequestIdentity(
            client_id=self._client, request_id=number, acknowledged_below=oldest, issued_at_ms=int(time.time() * 1000)
        )

    def close(self, identity: wire.RequestIdentity) -> None:
        """The request will not be sent again."""
        with self._guard:
            del self._open[identity.request_id]
