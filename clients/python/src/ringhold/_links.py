"""Opens, keeps and closes the connections of a client. One of them is in use at a time."""

import math
import sys
import threading
from collections.abc import Callable
from dataclasses import dataclass

from ._directory import Directory
from ._runtime import Channel, Runtime
from .v1 import kv_pb2 as wire

PAUSE_SECONDS_MAX = 1.0
# The first limit is just below one attempt, so that a name with a frozen node behind it is soon resolved again.
CONNECT_SECONDS_MIN = 2.5
CONNECT_SECONDS_MAX = 20.0
MAP_SECONDS = 10.0


@dataclass(eq=False)
class Link:
    address: str
    channel: Channel
    opened_at: float
    cluster: str = ""
    greeted_at: float | None = None
    map_is_old: bool = False
    users: int = 0
    silence: float = 0
    counted_until: float = -math.inf

    def heard(self, now: float) -> None:
        self.silence, self.counted_until = 0, now

    def waited_in_vain(self, since: float, now: float) -> None:
        """Count at most 1 s of a pause between attempts: enough that a rare caller still leaves a frozen node."""
        pause = PAUSE_SECONDS_MAX if self.silence else 0
        self.silence += now - max(since - pause, self.counted_until)
        self.counted_until = now


class Links:
    """Stays with a node until it fails, and then takes the next."""

    def __init__(self, directory: Directory, runtime: Runtime, connect: Callable[[str], Channel]) -> None:
        self.directory = directory
        self.closed = False
        self._runtime = runtime
        self._connect = connect
        self._guard = threading.RLock()  # the garbage collector may end a forgotten watch while we hold it
        self._current: Link | None = None
        # These links have only run out of time. They go on connecting while the client tries other addresses.
        self._waiting: dict[str, Link] = {}
        self._open: set[Link] = set()
        self._connect_seconds: dict[str, float] = {}

    def take(self) -> Link:
        with self._guard:
            if not (link := self._current):
                address = self.directory.next()
                link = self._waiting.pop(address, None) or Link(address, self._connect(address), self._runtime.now())
                self._current = link
                self._open.add(link)
            link.users += 1
            return link

    def share(self, link: Link) -> None:
        with self._guard:
            link.users += 1

    def let_go(self, link: Link) -> None:
        with self._guard:
            link.users -= 1

    def admit(self, link: Link, answer: wire.ClusterMapResponse) -> bool:
        with self._guard:
            if not self.directory.admit(link.address, answer):
                return False
            link.cluster, link.greeted_at = self.directory.cluster, self._runtime.now()
            self._connect_seconds.pop(link.address, None)
            return True

    def succeeded(self, link: Link) -> None:
        with self._guard:
            if link is self._current:
                self.directory.succeeded()
                self._waiting.clear()
                link.map_is_old = link.greeted_at is None or self._runtime.now() - link.greeted_at > MAP_SECONDS

    def leave(self, link: Link, since: float, *, timed_out: bool) -> None:
        """Turns to the next address, after an attempt that began at `since` has failed."""
        with self._guard:
            if link is self._current:
                self._current, now = None, self._runtime.now()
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
            channel, link.channel = link.channel, None
            await self._runtime.result(channel.close())

    def _pop_unused(self) -> Link | None:
        with self._guard:
            if self.closed:
                self._current = None
                self._waiting.clear()
            for link in list(self._open):
                if not link.users and link is not self._current and link is not self._waiting.get(link.address):
                    self._open.remove(link)
                    return link
            return None
