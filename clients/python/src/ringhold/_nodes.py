"""The connection to one node at a time, and single attempts over it."""

import asyncio
import math
import os
import random
import threading
from collections.abc import AsyncIterator, Awaitable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from typing import TypeVar

import grpc
from google.protobuf.message import Message

from ._failure import Failure, Verdict, diagnose, timed_out, unreachable
from ._runtime import Channel, Runtime, Stream
from ._settings import Settings
from .v1 import kv_pb2 as wire

R = TypeVar("R")
ATTEMPT_SECONDS = 3.0
PAUSE_SECONDS_MAX = 1.0
REQUEST_BYTES_MAX = 8 << 20  # what a node takes
SERVICE = "/ringhold.v1.Kv/"
# Another node would say the same, and a new connection would add to the load.
STAY = {"QUOTA_EXCEEDED", "OVERLOADED", "CLOCK_AHEAD", "LOCKED"}


@dataclass
class Link:
    address: str
    channel: Channel
    users: int = 0
    has_answered: bool = False
    silence: float = 0
    counted_until: float = -math.inf

    def heard(self, now: float) -> None:
        self.silence, self.counted_until = 0, now

    def waited_in_vain(self, since: float, now: float) -> None:
        """Count at most 1 s of a pause between attempts: enough that a rare caller still leaves a frozen node."""
        pause = PAUSE_SECONDS_MAX if self.silence else 0
        self.silence += now - max(since - pause, self.counted_until)
        self.counted_until = now


class Nodes:
    """Stays with a node until it fails, and then takes the next."""

    def __init__(self, settings: Settings, runtime: Runtime) -> None:
        self.runtime = runtime
        self._settings = settings
        self._tls = settings.tls.credentials() if settings.tls else None
        self._login = settings.login.header() if settings.login else ""
        self._turn = random.randrange(len(settings.addresses))
        self._pid = os.getpid()
        self._guard = threading.RLock()  # the garbage collector may end a forgotten watch while we hold it
        self._link: Link | None = None
        self._closed = False

    async def call(self, method: str, request: Message, until: float) -> bytes:
        async with self._connected(request, until) as link:
            return await self._send(link, method, request, until)

    @asynccontextmanager
    async def stream(self, method: str, request: Message, until: float) -> AsyncIterator["Answers"]:
        async with self._connected(request, until) as link:
            call = link.channel.unary_stream(SERVICE + method)(request.SerializeToString(), metadata=self._headers())
            try:
                yield Answers(self, link, call)
            finally:
                if not self.forked:
                    call.cancel()

    @property
    def forked(self) -> bool:
        """Ask before taking a mutex: in a child, the thread that held it is gone."""
        return os.getpid() != self._pid

    def require_own_process(self) -> None:
        if self.forked:
            # Both processes would use the same request ids, and the shard would drop the writes of one as retries.
            raise RuntimeError("nothing was sent: this client is from before a fork; connect in each process")

    def require_usable(self) -> None:
        self.require_own_process()
        if self._closed:
            raise Failure(Verdict.UNABLE, "CLOSED", "the client is closed; connect a new one")

    async def answer(self, link: Link, pending: Awaitable[R]) -> R:
        """Callers may cancel each attempt before it times out, so a node's silence counts across attempts."""
        since = self.runtime.now()
        try:
            answer = await pending
        except asyncio.CancelledError:
            link.waited_in_vain(since, self.runtime.now())
            if link.silence >= ATTEMPT_SECONDS:
                self.failed(link, timed_out(link.address))
            raise
        except grpc.RpcError:
            link.heard(self.runtime.now())
            raise
        link.heard(self.runtime.now())
        return answer

    def failed(self, link: Link, failure: Failure) -> Failure:
        if failure.verdict is not Verdict.REFUSED and failure.reason not in STAY:
            with self._guard:
                if self._link is link:
                    self._link = None
        return failure

    async def close(self) -> None:
        if self.forked:
            return
        with self._guard:
            link, self._link, self._closed = self._link, None, True
            if not link or link.users:
                return
        await self.runtime.result(link.channel.close())

    @asynccontextmanager
    async def _connected(self, request: Message, until: float) -> AsyncIterator[Link]:
        if (size := request.ByteSize()) > REQUEST_BYTES_MAX:
            message = f"the request has {size} bytes, and a node takes {REQUEST_BYTES_MAX}; send less"
            raise Failure(Verdict.REFUSED, "LIMIT_EXCEEDED", message)
        self.require_own_process()
        with self._guard:
            self.require_usable()
            link = self._link = self._link or self._next()
            link.users += 1
        try:
            if not link.has_answered:
                await self._greet(link, min(until, self.runtime.now() + ATTEMPT_SECONDS))
            yield link
        finally:
            if not self.forked:
                await self._let_go(link)

    async def _let_go(self, link: Link) -> None:
        """The last user closes a link that was given up: any earlier, other writes would end in doubt."""
        with self._guard:
            link.users -= 1
            abandoned = not link.users and link is not self._link
        if abandoned:
            await self.runtime.result(link.channel.close())

    def _next(self) -> Link:
        if self._settings.tls:
            with suppress(ValueError):  # half replaced: the files from before still hold
                self._tls = self._settings.tls.credentials()
        self._turn = (self._turn + 1) % len(self._settings.addresses)
        address = self._settings.addresses[self._turn]
        return Link(address, self.runtime.channel(f"dns:///{address}", self._tls))

    async def _greet(self, link: Link, until: float) -> None:
        """A read goes first, so that a node which cannot be reached leaves no write in doubt."""
        try:
            await self._send(link, "ClusterMap", wire.ClusterMapRequest(), until)
        except Failure as failure:
            if failure.verdict is Verdict.IN_DOUBT:
                raise unreachable(link.address, failure.message) from failure
            raise
        link.has_answered = True

    async def _send(self, link: Link, method: str, request: Message, until: float) -> bytes:
        call = link.channel.unary_unary(SERVICE + method)
        try:
            sent = call(request.SerializeToString(), timeout=until - self.runtime.now(), metadata=self._headers())
            return bytes(await self.answer(link, self.runtime.result(sent)))
        except grpc.RpcError as error:
            raise self.failed(link, diagnose(error, link.address)) from error

    def _headers(self) -> tuple[tuple[str, str], ...]:
        if not self._settings.login:
            return ()
        with suppress(ValueError):  # half replaced: the token from before may still hold
            self._login = self._settings.login.header()
        return (("authorization", self._login),)


@dataclass(frozen=True)
class Answers:
    nodes: Nodes
    link: Link
    call: Stream

    async def next(self, seconds: float) -> bytes:
        self.nodes.require_usable()
        try:
            message = await self.nodes.answer(self.link, self.nodes.runtime.read(self.call, seconds))
        except grpc.RpcError as error:
            raise self.nodes.failed(self.link, diagnose(error, self.link.address)) from error
        if message is None:
            raise self.nodes.failed(self.link, timed_out(self.link.address))
        return message
