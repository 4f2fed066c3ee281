"""Opens, keeps and closes the connections of a client."""

import sys
import threading
from collections.abc import Callable

from grpc import ChannelConnectivity

from ._directory import Directory
from ._link import Link, StreamChannel
from ._routes import Routes
from ._runtime import Channel, Runtime
from .v1 import kv_pb2 as wire

# The first limit is just below one attempt, so that a name with a frozen node behind it is soon resolved again.
CONNECT_SECONDS_MIN = 2.5
CONNECT_SECONDS_MAX = 20.0
# By default haproxy allows 100 open calls on a connection, and nginx 128. Further calls wait for a place, so streams
# that never end would hold up all other requests.
STREAMS_PER_CHANNEL = 50
MAP_SECONDS = 10.0
# Even while its map is known to be outdated, the client asks a node no more often than this.
MAP_SECONDS_MIN = 1.0


class Links:
    """The default link takes all requests that have no direct one. It stays with a node until that fails."""

    def __init__(self, directory: Directory, runtime: Runtime, connect: Callable[[str], Channel]) -> None:
        self.directory = directory
        self.closed = False
        self._runtime = runtime
        self._connect = connect
        self._guard = threading.RLock()  # the garbage collector may end a forgotten watch while we hold it
        self._current: Link | None = None
        # This link to a random endpoint connects in the background, and then replaces the first default link.
        self._preferred: Link | None = None
        # These links have only run out of time. They go on connecting while the client tries other addresses.
        self._waiting: dict[str, Link] = {}
        self._open: set[Link] = set()
        self._connect_seconds: dict[str, float] = {}
        self._routes = Routes(runtime, self._open_link)
        self._default_taken_at = runtime.now()

    def take(self) -> Link:
        with self._guard:
            if not (link := self._current):
                address = self.directory.next()
                link = self._waiting.pop(address, None) or self._open_link(address)
                self._current = link
            self._default_taken_at = self._runtime.now()
            link.users += 1
            return link

    def take_direct(self, key: bytes, cluster: str, *, urgent: bool) -> Link | None:
        """A connected link to the node for the key, if there is one. The caller must greet it if nobody has."""
        with self._guard:
            if self.closed or cluster not in ("", self._routes.map.cluster):
                return None
            # Now and then one request takes the default link, to notice if the endpoints lead to a new cluster.
            if not urgent and self._runtime.now() - self._default_taken_at > MAP_SECONDS:
                return None
            link = self._routes.connected(key, self._current)
            if not link or (link.greeted_at is None and (urgent or link.users)):
                return None
            link.users += 1
            return link

    def take_preferred(self) -> Link | None:
        """Gives the preferred link to one caller when it has connected. That caller must ask it for its map."""
        with self._guard:
            if self.closed or not (link := self._preferred):
                return None
            state = self._runtime.connectivity(link.channel)
            if state in (ChannelConnectivity.READY, ChannelConnectivity.TRANSIENT_FAILURE):
                self._preferred = None
            if state is not ChannelConnectivity.READY:
                return None
            link.users += 1
            return link

    def admit_preferred(self, link: Link, answer: wire.ClusterMapResponse) -> None:
        with self._guard:
            if answer.cluster_id == self.directory.cluster and self.admit(link, answer):
                self._current = link
                self.directory.turned_to(link.address)

    def _open_link(self, address: str) -> Link:
        link = Link(address, self._connect(address), self._runtime.now())
        self._open.add(link)
        return link

    def begin_stream(self, link: Link) -> StreamChannel:
        """Returns a channel to the link's address that has room. The caller must call `end_stream`."""
        with self._guard:
            chosen = next((each for each in link.stream_channels if each.streams < STREAMS_PER_CHANNEL), None)
            if not chosen:
                chosen = StreamChannel(self._connect(link.address) if link.stream_channels else link.channel)
                link.stream_channels.append(chosen)
            chosen.streams += 1
            link.users += 1
            return chosen

    def end_stream(self, link: Link, chosen: StreamChannel) -> None:
        with self._guard:
            chosen.streams -= 1
            link.users -= 1

    def let_go(self, link: Link) -> None:
        with self._guard:
            link.users -= 1

    def admit(self, link: Link, answer: wire.ClusterMapResponse, recovered_from: str = "") -> bool:
        with self._guard:
            preferred = self.directory.preferred(link.address, answer)
            if not self.directory.admit(link.address, answer, recovered_from):
                return False
            if preferred != link.address and not self.closed:
                self._preferred = self._open_link(preferred)
                self._runtime.connectivity(self._preferred.channel)  # Asking makes gRPC connect.
            link.cluster, link.greeted_at = self.directory.cluster, self._runtime.now()
            self._connect_seconds.pop(link.address, None)
            self._routes.learn(answer)
            return True

    def admit_direct(self, link: Link, answer: wire.ClusterMapResponse) -> bool:
        """Unlike the default link, a direct one never takes the client to another cluster."""
        with self._guard:
            if not self._routes.keeps(link) or answer.cluster_id != self._routes.map.cluster:
                return False
            link.cluster, link.greeted_at = answer.cluster_id, self._runtime.now()
            self._routes.learn(answer)
            return True

    def met_other_cluster(self, link: Link) -> None:
        """If that was on the default link, no request is routed until it is clear again which cluster is meant."""
        with self._guard:
            if link is self._current:
                self._routes.reset()

    def succeeded(self, link: Link, receipt: wire.Receipt | None = None) -> None:
        with self._guard:
            if link is self._current:
                self.directory.succeeded()
                self._waiting.clear()
            self._routes.succeeded(link)
            known = self._routes.map
            knows_more = receipt and link.cluster == known.cluster and known.observe(receipt, link.address)
            if self._runtime.now() - link.map_asked_at > (MAP_SECONDS_MIN if knows_more else MAP_SECONDS):
                link.map_is_old = True

    def leave(self, link: Link, since: float, *, timed_out: bool) -> None:
        """Turns to the next address, after an attempt that began at `since` has failed."""
        with self._guard:
            self._routes.failed(link)
            if link is self._current:
                self._current, self._preferred, now = None, None, self._runtime.now()
                self.directory.failed(link.address, now - since, has_answered=link.greeted_at is not None)
                if timed_out and self._gets_more_time(link, since, now):
                    self._waiting[link.address] = link

    def _gets_more_time(self, link: Link, since: float, now: float) -> bool:
        """A client that began anew after each timeout would never connect if that takes longer than one attempt."""
        if link.greeted_at is not None:
            # The node is not to blame if connecting has used up a good part of this attempt.
            return link.greeted_at - since > (now - since) / 10
        limit = self._connect_seconds.get(link.address, CONNECT_SECONDS_MIN)
        if now - link.opened_at < limit:
            return True
        self._connect_seconds[link.address] = min(2 * limit, CONNECT_SECONDS_MAX)
        return False

    async def close_unused(self) -> None:
        """A link that was given up stays open for its last user, whose write would otherwise end in doubt."""
        # Closing waits for a thread of gRPC, and Python stops all other threads before it ends.
        while not sys.is_finalizing() and (link := self._pop_unused()):
            # An exception that the program keeps can refer to the link, and must not keep gRPC's threads alive.
            channels = [link.channel, *(further.channel for further in link.stream_channels[1:])]
            link.channel, link.stream_channels = None, []
            for channel in channels:
                await self._runtime.result(channel.close())

    def _pop_unused(self) -> Link | None:
        with self._guard:
            if self.closed:
                self._current = self._preferred = None
                self._waiting.clear()
                self._routes.reset()
            for link in list(self._open):
                is_kept = link in (self._current, self._preferred, self._waiting.get(link.address))
                if not link.users and not is_kept and not self._routes.keeps(link):
                    self._open.remove(link)
                    return link
            return None
