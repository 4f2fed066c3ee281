"""Keeps the direct links, over which requests reach the leaders of their shards without being forwarded.

gRPC connects them in the background, and requests only look at their state. So no request waits for an address that a
firewall hides, and the client needs no thread that a fork or the end of the program could disturb.
"""

import math
from collections.abc import Callable

from grpc import ChannelConnectivity

from ._link import Link
from ._runtime import Runtime
from ._shard_map import ShardMap
from .v1 import kv_pb2 as wire

BACKOFF_SECONDS_MIN = 1.0
BACKOFF_SECONDS_MAX = 30.0


class Routes:
    """It is not safe for threads: `Links` calls it under its mutex."""

    def __init__(self, runtime: Runtime, open_link: Callable[[str], Link]) -> None:
        self.map = ShardMap()
        self._runtime = runtime
        self._open_link = open_link
        self._links: dict[str, Link] = {}
        self._backoff_seconds: dict[str, float] = {}
        self._retry_at: dict[str, float] = {}

    def keeps(self, link: Link) -> bool:
        return self._links.get(link.address) is link

    def connected(self, key: bytes, default: Link | None) -> Link | None:
        """A link for the key that is connected now. None means that the request takes the default link."""
        for address in self.map.candidates(key):
            if default and default.address == address:
                # With two links to one node, a request could wait twice for it when it freezes.
                self._links.pop(address, None)
                return None
            if self._runtime.now() < self._retry_at.get(address, -math.inf):
                continue
            if not (link := self._links.get(address)):
                link = self._links[address] = self._open_link(address)
            state = self._runtime.connectivity(link.channel)
            if state is ChannelConnectivity.READY:
                return link
            if link.greeted_at is None and state is not ChannelConnectivity.TRANSIENT_FAILURE:
                return None
            # A link that has lost its connection is not reused, because the next one may lead to another cluster.
            self.failed(link)
        return None

    def learn(self, answer: wire.ClusterMapResponse) -> None:
        # An older node gives no id. Then nothing would show that a leader's address leads to another cluster.
        if not answer.cluster_id:
            return
        if answer.cluster_id != self.map.cluster:
            self.reset(answer.cluster_id)
        before = self.map.addresses
        self.map.learn(answer)
        for address in before - self.map.addresses:
            for by_address in (self._links, self._backoff_seconds, self._retry_at):
                by_address.pop(address, None)

    def succeeded(self, link: Link) -> None:
        if self.keeps(link):
            self._backoff_seconds.pop(link.address, None)

    def failed(self, link: Link) -> None:
        if self.keeps(link):
            del self._links[link.address]
            seconds = self._backoff_seconds.get(link.address, BACKOFF_SECONDS_MIN)
            self._retry_at[link.address] = self._runtime.now() + seconds
            self._backoff_seconds[link.address] = min(2 * seconds, BACKOFF_SECONDS_MAX)

    def reset(self, cluster: str = "") -> None:
        self.map, self._links, self._backoff_seconds, self._retry_at = ShardMap(cluster), {}, {}, {}
