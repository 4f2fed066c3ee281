"""Makes single attempts of calls and streams, and only in the cluster that they are meant for."""

import copy
import os
import random
import sys
from collections.abc import AsyncIterator, Awaitable
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from functools import partial

import grpc
from google.protobuf.message import Message

from ._channel import Headers
from ._directory import Directory
from ._failure import Failure, Verdict, diagnose, displaced, other_cluster, timed_out, unreachable
from ._link import Link, StreamChannel
from ._links import Links
from ._pipeline import Pipeline
from ._runtime import Channel, Runtime, Stream, Tasks
from ._settings import Settings
from ._shard_map import receipt_of, routing_key
from ._tracing import Traceparent, trace_headers
from .v1 import kv_pb2 as wire

ATTEMPT_SECONDS = 3.0
# A firewall may hide the members, so a call waits only this long for one of them to connect.
MEMBER_SECONDS = 1.0
REQUEST_BYTES_MAX = 8 << 20  # what a node takes
SERVICE = "/ringhold.v1.Kv/"
# Another node would say the same, and a new connection would add to the load.
STAY = {"QUOTA_EXCEEDED", "OVERLOADED", "CLOCK_AHEAD", "LOCKED", "CLIENT_BUSY"}


@dataclass
class Operation:
    """Requests that depend on each other. They stay in the cluster that gave their first answer."""

    cluster: str = ""
    # An operation that releases a lock or a snapshot may run after the client was closed.
    releases: bool = False

    def require(self, cluster: str) -> None:
        if self.cluster and cluster and self.cluster != cluster:
            what = f"the call depends on cluster {self.cluster}, but the endpoints lead to cluster {cluster}"
            advice = "check the endpoints. If that cluster is meant, read again and begin anew"
            raise Failure(Verdict.REFUSED, "WRONG_CLUSTER", f"{what}; {advice}", {"cluster_id": cluster})

    def bind(self, cluster: str) -> None:
        self.require(cluster)
        self.cluster = self.cluster or cluster


class Nodes:
    def __init__(self, settings: Settings, runtime: Runtime, traceparent: Traceparent | None = None) -> None:
        self.runtime = runtime
        self.closed = False
        self._settings = settings
        self._traceparent = traceparent
        self._tls = settings.tls.credentials() if settings.tls else None
        self._login = settings.login.header() if settings.login else ""
        self._pid = os.getpid()
        self._links = Links(Directory(settings.addresses, random.getrandbits(30)), runtime, self._channel)
        self._streams: dict[Answers, StreamChannel] = {}

    def closed_copy(self, runtime: Runtime) -> Nodes:
        """Reaches the same nodes from another runtime, to release what this client holds."""
        nodes = copy.copy(self)
        nodes.runtime, nodes._streams = runtime, {}
        nodes._links = Links(copy.deepcopy(self._links.directory), runtime, nodes._channel)
        nodes.closed = nodes._links.closed = True
        return nodes

    @property
    def cluster(self) -> str:
        """The id of the cluster that is meant. It is empty until a node has told it."""
        return self._links.directory.cluster

    @property
    def forked(self) -> bool:
        """Ask before taking a mutex: in a child, the thread that held it is gone."""
        return os.getpid() != self._pid

    def require_owner(self) -> None:
        """Refuses a caller from another process or event loop."""
        if self.forked:
            # Both processes would use the same request ids, and the shard would drop the writes of one as retries.
            raise RuntimeError("nothing was sent: this client is from before a fork; connect in each process")
        self.runtime.enter()

    async def call(
        self, method: str, request: Message, operation: Operation, until: float, *, writes: bool = False
    ) -> bytes:
        since = self.runtime.now()
        async with self._connected(request, operation, until) as link:
            cluster, trace = link.cluster, trace_headers(self._traceparent)
            send = partial(self._send, link, method, request, cluster, until, trace)
            # A release may run while the event loop cancels all tasks, also that of a shared call.
            if isinstance(self.runtime, Tasks) and not operation.releases and not trace:
                send = partial(self._pipeline(link, writes).call, method, request, cluster, until, send)
            try:
                answer = await self._answer(link, send())
            except Failure as failure:
                if writes and failure.verdict is Verdict.IN_DOUBT:
                    operation.bind(cluster)  # Another cluster would not recognize the retry.
                self._failed(link, failure, since)
                raise
            self._links.succeeded(link, receipt_of(request, answer))
            operation.bind(cluster)
            return answer

    async def stream(self, method: str, request: Message, operation: Operation, until: float) -> Answers:
        """The caller must close the result."""
        since = self.runtime.now()
        async with self._connected(request, operation, until) as link:
            content, headers = request.SerializeToString(), self._headers(link.cluster)
            headers += trace_headers(self._traceparent)
            chosen, seconds = self._links.begin_stream(link), until - self.runtime.now()
            try:
                call = self.runtime.stream(chosen.channel, SERVICE + method, content, headers, seconds)
            except BaseException:
                self._links.end_stream(link, chosen)
                raise
            answers = Answers(self, link, call, operation, since, is_watch=method == "Watch")
            self._streams[answers] = chosen
            return answers

    async def disconnect(self) -> None:
        self._links.closed = True
        for answers in list(self._streams):
            answers.close()
        await self._links.close_unused()
        await self.runtime.close()

    def _require_usable(self, operation: Operation) -> None:
        self.require_owner()
        if self.closed and not operation.releases:
            raise Failure(Verdict.UNABLE, "CLOSED", "the client is closed; connect a new one")

    @asynccontextmanager
    async def _connected(self, request: Message, operation: Operation, until: float) -> AsyncIterator[Link]:
        if (size := request.ByteSize()) > REQUEST_BYTES_MAX:
            message = f"the request has {size} bytes, and a node takes {REQUEST_BYTES_MAX}; send less"
            raise Failure(Verdict.REFUSED, "LIMIT_EXCEEDED", message)
        self._require_usable(operation)
        urgent = operation.releases or isinstance(request, wire.RenewLeaseRequest)
        if not urgent and (preferred := self._links.take_preferred()):
            await self._turn_to(preferred, until)
        direct = await self._direct(request, operation, until, urgent=urgent)
        link = direct or self._links.take()
        try:
            self._require_usable(operation)
            # A fence from another client can name a new cluster, before this client has noticed the change.
            is_doubted = link.cluster != self.cluster or operation.cluster not in ("", link.cluster)
            if not direct and (link.greeted_at is None or link.map_is_old or is_doubted):
                await self._greet(link, until)
                self._require_usable(operation)
            operation.require(link.cluster)
            yield link
        finally:
            if not self.forked:
                self._links.let_go(link)
                # The garbage collector can start a release on the very thread that closing would wait for.
                if self.closed or not operation.releases:
                    await self._links.close_unused()

    async def _turn_to(self, link: Link, until: float) -> None:
        """Makes the link the default one if it soon shows that it is in our cluster. Otherwise nothing changes."""
        now = self.runtime.now()
        seconds = min(until - now, ATTEMPT_SECONDS) / 10
        try:
            with suppress(Failure):
                self._links.admit_preferred(link, await self._map(link, self.cluster, now + seconds))
        finally:
            if not self.forked:
                self._links.let_go(link)

    async def _direct(self, request: Message, operation: Operation, until: float, *, urgent: bool) -> Link | None:
        """Takes a link to the leader for the request, if one is connected and has shown that it is in our cluster."""
        key = routing_key(request)
        link = None if key is None else self._links.take_direct(key, operation.cluster, urgent=urgent)
        if not link or urgent or (link.greeted_at is not None and not link.map_is_old):
            return link
        since, is_admitted = self.runtime.now(), False
        try:
            with suppress(Failure):
                # Most of the time is kept for the default link. Another cluster sees our id, and checks no login.
                answer = await self._map(link, self.cluster, since + (until - since) / 10)
                is_admitted = self._links.admit_direct(link, answer)
        finally:
            if not is_admitted and not self.forked:
                self._links.leave(link, since, timed_out=False)
                self._links.let_go(link)
        return link if is_admitted else None

    async def _greet(self, link: Link, until: float) -> None:
        """A read goes first, so that a node which cannot be reached leaves no write in doubt."""
        since, is_endpoint = self.runtime.now(), self._links.directory.is_endpoint(link.address)
        until = min(until, since + (ATTEMPT_SECONDS if is_endpoint else MEMBER_SECONDS))
        try:
            answer = await self._map(link, "", until)
            recovered_from = await self._recovered_from(link, answer.cluster_id, until) if is_endpoint else ""
            if not self._links.admit(link, answer, recovered_from):
                if is_endpoint and self._links.directory.is_displaced():
                    raise displaced(link.address, self.cluster, answer.cluster_id)
                raise other_cluster(link.address)
        except Failure as failure:
            if is_endpoint and failure.verdict is not Verdict.IN_DOUBT:
                self._failed(link, failure, since)
                raise
            # Even a refused login means nothing at a member's address, because another cluster may be there.
            self._links.leave(link, since, timed_out=failure.reason == "TIMEOUT")
            raise unreachable(link.address, failure.message) from failure

    async def _recovered_from(self, link: Link, other: str, until: float) -> str:
        """Returns the id of our cluster if the `other` one at the link was recovered from it, and else nothing."""
        if not (ours := self.cluster) or other in ("", ours):
            return ""
        try:
            await self._map(link, ours, until)
        except Failure as failure:
            if failure.reason != "WRONG_CLUSTER":
                raise
            if failure.metadata.get("cluster_id") == other:
                return failure.metadata.get("recovered_from", "")
        return ""

    async def _map(self, link: Link, cluster: str, until: float) -> wire.ClusterMapResponse:
        link.map_is_old, link.map_asked_at = False, self.runtime.now()
        content = await self._answer(link, self._send(link, "ClusterMap", wire.ClusterMapRequest(), cluster, until))
        return wire.ClusterMapResponse.FromString(content)

    async def _send(
        self, link: Link, method: str, request: Message, cluster: str, until: float, trace: Headers = ()
    ) -> bytes:
        content, headers = request.SerializeToString(), self._headers(cluster) + trace
        return await self.runtime.call(link.channel, SERVICE + method, content, headers, until - self.runtime.now())

    def _pipeline(self, link: Link, writes: bool) -> Pipeline:
        if writes not in link.pipelines:
            link.pipelines[writes] = Pipeline(link.address, self.runtime.now, partial(self._send_shared, link))
        return link.pipelines[writes]

    def _send_shared(self, link: Link, request: Message, cluster: str, until: float) -> Stream:
        method = link.channel.unary_stream(SERVICE + "Pipeline")
        return method(request.SerializeToString(), metadata=self._headers(cluster), timeout=until - self.runtime.now())

    async def _answer[R](self, link: Link, pending: Awaitable[R]) -> R:
        """Callers may cancel each attempt before it times out, so a node's silence counts across attempts."""
        since = self.runtime.now()
        try:
            answer = await pending
        except grpc.RpcError as error:
            link.heard(self.runtime.now())
            raise diagnose(error, link.address) from error
        except Failure:
            link.heard(self.runtime.now())
            raise
        except BaseException:
            link.waited_in_vain(since, self.runtime.now())
            if link.silence >= ATTEMPT_SECONDS and not self.forked:
                self._links.leave(link, self.runtime.now() - link.silence, timed_out=link.greeted_at is None)
            raise
        link.heard(self.runtime.now())
        return answer

    def _failed(self, link: Link, failure: Failure, since: float) -> None:
        if failure.reason == "WRONG_CLUSTER":
            self._links.met_other_cluster(link)
        # Another endpoint may be the first to lead to our cluster again.
        is_final = failure.verdict is Verdict.REFUSED and failure.reason != "WRONG_CLUSTER"
        if not is_final and failure.reason not in STAY:
            self._links.leave(link, since, timed_out=failure.reason == "TIMEOUT")

    def _channel(self, address: str) -> Channel:
        if self._settings.tls:
            with suppress(ValueError):  # half replaced: the files from before still hold
                self._tls = self._settings.tls.credentials()
        return self.runtime.channel(f"dns:///{address}", self._tls)

    def _headers(self, cluster: str) -> tuple[tuple[str, str], ...]:
        if self._settings.login:
            with suppress(ValueError):  # half replaced: the token from before may still hold
                self._login = self._settings.login.header()
        headers = ("authorization", self._login), ("ringhold-cluster-id", cluster)
        return tuple(header for header in headers if header[1])


class Answers:
    """The messages of one stream. Closing it never waits, so that is safe wherever its reader ends."""

    def __init__(
        self, nodes: Nodes, link: Link, call: Stream, operation: Operation, since: float, *, is_watch: bool
    ) -> None:
        self._nodes = nodes
        self._link = link
        self._call = call
        self._operation = operation
        self._since = since
        # Even a node that reaches no shard gives the first answer of a watch.
        self._next_shows_health = not is_watch

    async def next(self, seconds: float) -> bytes:
        nodes, link, call = self._nodes, self._link, self._call
        nodes._require_usable(self._operation)
        self._operation.require(nodes.cluster)
        try:
            if call is None or (message := await nodes._answer(link, nodes.runtime.read(call, seconds))) is None:
                raise timed_out(link.address)
        except Failure as failure:
            if self._call is not None:  # The node has not failed if we have closed the stream ourselves.
                nodes._failed(link, failure, self._since)
            raise
        if self._next_shows_health:
            nodes._links.succeeded(link)
        self._since, self._next_shows_health = nodes.runtime.now(), True
        self._operation.bind(link.cluster)
        return message

    def close(self) -> None:
        if not sys.is_finalizing() and not self._nodes.forked and (chosen := self._nodes._streams.pop(self, None)):
            call, self._call = self._call, None
            with suppress(RuntimeError):  # The event loop is closed, so there is no reader to wake.
                call.cancel()
            self._nodes._links.end_stream(self._link, chosen)
