"""Nodes that speak gRPC, share one small shard, and fail as a test tells them."""

import threading
from collections import defaultdict
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from typing import Any, NoReturn

import grpc
from google.protobuf.message import Message
from google.protobuf.message_factory import GetMessageClass
from google.rpc import error_details_pb2, status_pb2

from ringhold.v1 import kv_pb2 as wire


@dataclass
class Fault(Exception):
    """Without a reason it looks like a broken connection."""

    reason: str = ""
    code: grpc.StatusCode = grpc.StatusCode.FAILED_PRECONDITION
    applied: bool = False
    metadata: dict[str, str] | None = None

    def status(self) -> bytes:
        status = status_pb2.Status(code=self.code.value[0])
        if self.reason:
            status.details.add().Pack(
                error_details_pb2.ErrorInfo(domain="ringhold.io", reason=self.reason, metadata=self.metadata)
            )
        return bytes(status.SerializeToString())

    def send(self, context: grpc.ServicerContext) -> NoReturn:
        if self.reason:
            trailer: Any = self.status()
            context.set_trailing_metadata((("grpc-status-details-bin", trailer),))
        context.abort(self.code, "as the test asked")


LOST = Fault(code=grpc.StatusCode.UNAVAILABLE, applied=True)
NO_LEADER = Fault("NO_LEADER", grpc.StatusCode.UNAVAILABLE)


class FakeCluster:
    def __init__(self, cluster_id: str = "ours") -> None:
        self.id = cluster_id  # An older node has none.
        self.is_recovery = True  # It says that it was recovered from the cluster that a request names.
        self.unknown_in_pipeline = ""
        self.advertised: list[str] = []
        self.leader = ""  # This is one of the advertised addresses.
        # This cluster answers at our addresses from now on, as behind a proxy that keeps its connections.
        self.replaced_by: FakeCluster | None = None
        self.entries: dict[bytes, wire.Entry] = {}
        self.history: list[wire.Change] = []
        self.requests: dict[str, list[Any]] = defaultdict(list)
        self.traceparents: dict[str, list[object]] = defaultdict(list)
        # What happens to the next requests of a method. A message is the answer; a function runs before the usual one.
        self.script: dict[str, list[Fault | Message | Callable[[], object]]] = defaultdict(list)
        # Negative controls take a protection out of the requests.
        self.ignored: list[str] = []
        self.nodes: dict[str, grpc.Server] = {}
        self._snapshots: list[dict[bytes, wire.Entry]] = []
        self._answers: dict[tuple[bytes, int], Message] = {}
        self._guard = threading.RLock()

    def start(self) -> str:
        handlers: dict[str, Any] = {}
        for method in wire.DESCRIPTOR.services_by_name["Kv"].methods:
            kind = (
                grpc.unary_stream_rpc_method_handler if method.server_streaming else grpc.unary_unary_rpc_method_handler
            )
            parse = GetMessageClass(method.input_type).FromString
            handlers[method.name] = kind(partial(self._serve, method.name), parse, lambda m: m.SerializeToString())
        node = grpc.server(ThreadPoolExecutor(16), [grpc.method_handlers_generic_handler("ringhold.v1.Kv", handlers)])
        address = f"127.0.0.1:{node.add_insecure_port('127.0.0.1:0')}"
        node.start()
        self.nodes[address] = node
        return address

    def write(self, key: bytes, value: bytes | None, expires_at_ms: int = 0) -> int:
        version = len(self.history) + 1
        self.history.append(wire.Change(key=key, value=value, version=version, expires_at_ms=expires_at_ms))
        self.entries[key] = wire.Entry(key=key, value=value, version=version, expires_at_ms=expires_at_ms)
        if value is None:
            del self.entries[key]
        return version

    def _serve(self, method: str, request: Any, context: grpc.ServicerContext) -> Any:
        if self.replaced_by:
            return self.replaced_by._serve(method, request, context)
        meant = dict(context.invocation_metadata()).get("ringhold-cluster-id", self.id)
        if self.id and meant != self.id and "ringhold-cluster-id" not in self.ignored:
            facts = {"cluster_id": self.id} | ({"recovered_from": str(meant)} if self.is_recovery else {})
            Fault("WRONG_CLUSTER", metadata=facts).send(context)
        try:
            return self._answer(method, request, context)
        except Fault as fault:
            fault.send(context)

    def _answer(self, method: str, request: Any, context: grpc.ServicerContext) -> Any:
        for field, _ in request.ListFields():
            if field.name in self.ignored:
                request.ClearField(field.name)
        self.requests[method].append(request)
        self.traceparents[method].append(dict(context.invocation_metadata()).get("traceparent"))
        step = self.script[method].pop(0) if self.script[method] else None
        if isinstance(step, Message):
            return step
        if callable(step):
            step()
        if isinstance(step, Fault) and not step.applied:
            raise step
        if method == "Watch":
            return self._watch(int(request.position or len(self.history)), context)
        if method == "Scan":
            return self._scan(request, context)
        answer = self._pipeline(request, context) if method == "Pipeline" else self._once(method, request)
        if isinstance(step, Fault):
            raise step
        return answer

    def _pipeline(
        self, request: wire.PipelineRequest, context: grpc.ServicerContext
    ) -> Iterator[wire.PipelineResponse]:
        def part(number: int, one: wire.PipelineRequest.One) -> wire.PipelineResponse:
            kind, response = str(one.WhichOneof("request")), wire.PipelineResponse.One(request=number)
            try:
                if kind == self.unknown_in_pipeline:
                    raise Fault("UNKNOWN_REQUEST", grpc.StatusCode.INVALID_ARGUMENT)
                answer = self._answer(kind.title().replace("_", ""), getattr(one, kind), context)
                getattr(response, kind, response.siblings).MergeFromString(answer.SerializeToString())
            except Fault as fault:
                response.error = fault.status()
            return wire.PipelineResponse(responses=[response])

        return iter([part(*numbered) for numbered in enumerate(request.requests)])

    def _watch(self, position: int, context: grpc.ServicerContext) -> Iterator[wire.WatchResponse]:
        """Breaks after each page of two changes, and is silent until there are two."""
        ended = threading.Event()
        context.add_callback(ended.set)
        yield wire.WatchResponse(position=str(position))
        while len(self.history) < position + 2:
            if ended.wait(0.005):
                return
        yield wire.WatchResponse(changes=self.history[position : position + 2], position=str(position + 2))
        LOST.send(context)

    def _scan(self, request: wire.ScanRequest, context: grpc.ServicerContext) -> Iterator[wire.ScanPage]:
        """Breaks after two pages of one entry."""
        entries, snapshot = dict(self.entries), request.snapshot
        if request.HasField("snapshot"):
            snapshot = snapshot or str(len(self._snapshots))
            self._snapshots.append(entries)
            entries = self._snapshots[int(snapshot)]
        keys = [key for key in entries if request.start <= key and (not request.end or key < request.end)]
        if not keys:
            yield wire.ScanPage(snapshot=snapshot)
        for key in sorted(keys, reverse=request.reverse)[:2]:
            keys.remove(key)
            resume = key if request.reverse else key + b"\0"
            yield wire.ScanPage(entries=[entries[key]], resume=resume if keys else None, snapshot=snapshot)
        if keys:
            LOST.send(context)

    def _once(self, method: str, request: Any) -> Message:
        identity = getattr(request, "identity", wire.RequestIdentity())
        name = identity.client_id, identity.request_id
        with self._guard:
            if not identity.client_id or name not in self._answers:
                self._answers[name] = self._apply(method, request)
            return self._answers[name]

    def _apply(self, method: str, request: Any) -> Message:
        if hasattr(request, "condition"):
            condition = request.condition
            if condition.HasField("fence"):
                self._require(condition.fence.lease, condition.fence.token, "FENCED")
            if condition.WhichOneof("kind"):
                self._require(request.key, condition.if_version, "CONDITION_FAILED")
        match method:
            case "ClusterMap":
                nodes = [wire.ClusterMapResponse.Node(name=address, address=address) for address in self.advertised]
                shard = wire.ClusterMapResponse.Shard(replicas=self.advertised, leader=self.leader)
                return wire.ClusterMapResponse(cluster_id=self.id, nodes=nodes, shards=[shard] if self.leader else [])
            case "GetMany":
                return wire.GetManyResponse(answers=[wire.GetResponse(entry=self.entries.get(k)) for k in request.keys])
            case "DeleteMany":
                return wire.BatchResponse(existed=[self.entries.pop(key, None) is not None for key in request.keys])
            case "Get":
                return wire.GetResponse(entry=self.entries.get(request.key))
            case "Edit" if request.HasField("increment"):
                number = int(self.entries.get(request.key, wire.Entry()).value or 0) + request.increment.by
                return wire.EditResponse(version=self.write(request.key, b"%d" % number), number=number)
            case "Put" | "Edit":
                return wire.PutResponse(version=self.write(request.key, request.value))
            case "Delete":
                return wire.DeleteResponse(existed=request.key in self.entries, version=self.write(request.key, None))
            case "Txn":
                for check in request.checks:
                    reason = "FENCED" if check.if_held else "CONDITION_FAILED"
                    self._require(check.key, check.if_held or check.if_version, reason)
                for write in request.writes:
                    self.write(write.key, None if write.delete else write.put)
                    self.history[-1].transaction = "t"
            case "AcquireLease":
                self._require(request.key, 0, "CONDITION_FAILED")
                return wire.PutResponse(version=self.write(request.key, request.value))
            case "RenewLease":
                self._require(request.key, request.token, "FENCED")
        return wire.PutResponse()  # no bytes: an empty answer of any type

    def _require(self, key: bytes, version: int, reason: str) -> None:
        if self.entries.get(key, wire.Entry()).version != version:
            raise Fault(reason)
