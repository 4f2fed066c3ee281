"""Tells from the error of gRPC what has happened to one attempt."""

from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any

import grpc
from google.rpc import error_details_pb2, status_pb2

NOT_BEGUN = {
    "NOT_LEADER",
    "NO_LEADER",
    "NOT_READY",
    "OVERLOADED",
    "SHARD_UNAVAILABLE",
    "SHARD_MOVED",
    "SHARD_SPLIT",
    "META_UNAVAILABLE",
    "LOCKED",
    "WRONG_CLUSTER",
}
REFUSALS = {
    "INVALID_ARGUMENT",
    "NOT_FOUND",
    "ALREADY_EXISTS",
    "PERMISSION_DENIED",
    "RESOURCE_EXHAUSTED",
    "FAILED_PRECONDITION",
    "OUT_OF_RANGE",
    "UNIMPLEMENTED",
    "UNAUTHENTICATED",
}
# With these words gRPC reports an answer that a proxy has made itself.
PROXY_ANSWER = "Received http2 header with status: "


class Verdict(Enum):
    REFUSED = auto()
    UNABLE = auto()  # not applied, and no retry helps before a person does
    NOT_NOW = auto()  # not applied
    IN_DOUBT = auto()


@dataclass(eq=False)
class Failure(Exception):
    verdict: Verdict
    reason: str
    message: str
    metadata: dict[str, str] = field(default_factory=dict)
    retry_after: float = 0

    def is_timeout(self) -> bool:
        """Also true for UNREACHABLE if the first request on a connection has timed out."""
        return self.reason == "TIMEOUT" or (isinstance(self.__cause__, Failure) and self.__cause__.is_timeout())


def diagnose(error: grpc.RpcError, address: str) -> Failure:
    trailers: Any = error.trailing_metadata() or ()  # pairs, though the type stubs of gRPC say otherwise
    status = next((value for name, value in trailers if name == "grpc-status-details-bin"), b"")
    return of_status(error.code().name, error.details() or "", status_pb2.Status.FromString(status), address)


def diagnose_status(content: bytes, address: str) -> Failure:
    """For the error of one request in a shared call."""
    status = status_pb2.Status.FromString(content)
    code = next((code.name for code in grpc.StatusCode if code.value[0] == status.code), "UNKNOWN")
    return of_status(code, status.message, status, address)


def of_status(code: str, details: str, status: status_pb2.Status, address: str) -> Failure:
    info, retry = error_details_pb2.ErrorInfo(), error_details_pb2.RetryInfo()
    for detail in status.details:
        detail.Unpack(info)
        detail.Unpack(retry)
    if info.domain != "ringhold.io":
        return of_transport(code, details, address)
    if info.reason in NOT_BEGUN or retry.HasField("retry_delay"):
        verdict = Verdict.NOT_NOW
    elif info.reason == "DISK_FULL":
        verdict = Verdict.UNABLE
    else:
        verdict = Verdict.REFUSED if code in REFUSALS else Verdict.IN_DOUBT
    after = retry.retry_delay.ToTimedelta().total_seconds()
    return Failure(verdict, info.reason, details, dict(info.metadata), after)


def of_transport(code: str, details: str, address: str) -> Failure:
    match code:
        # Each of our calls has one message, and a node begins nothing before it has all of that.
        case _ if f"{PROXY_ANSWER}413" in details:
            advice = "send less, or let it take 8 MiB (in nginx, set client_max_body_size 8m)"
            message = f"the proxy at {address} refused the request as too large; {advice}"
            return Failure(Verdict.REFUSED, "LIMIT_EXCEEDED", message)
        case _ if f"{PROXY_ANSWER}502" in details:
            settings = "grpc_pass in nginx, and mode tcp or proto h2 in haproxy"
            advice = f"if the nodes run, check that it speaks HTTP/2 to their gRPC port ({settings})"
            message = f"the proxy at {address} got no answer from a node; {advice}"
            return Failure(Verdict.IN_DOUBT, "CONNECTION_LOST", message)
        case "UNIMPLEMENTED":
            advice = "give the gRPC port of a node, 7400 by default, or upgrade the node"
            return Failure(Verdict.NOT_NOW, "NOT_RINGHOLD", f"{address} does not know this call; {advice}")
        # gRPC says only in words that it sent nothing. If they change, we doubt more than we need to, which is safe.
        case "UNAVAILABLE" if details.startswith("failed to connect to all addresses"):
            return unreachable(address, details)
        case "UNAVAILABLE":
            return Failure(Verdict.IN_DOUBT, "CONNECTION_LOST", f"the connection to {address} failed: {details}")
        case "DEADLINE_EXCEEDED":
            return timed_out(address)
        # RESOURCE_EXHAUSTED can be a proxy's reset of a call that it has passed on.
        case _ if code in REFUSALS and code != "RESOURCE_EXHAUSTED":
            return Failure(Verdict.REFUSED, code, f"{address} refused the request: {details}")
        case _:
            return Failure(Verdict.IN_DOUBT, "SERVER_FAILED", f"{address} failed: {details}")


def timed_out(address: str) -> Failure:
    return Failure(Verdict.IN_DOUBT, "TIMEOUT", f"{address} did not answer in time")


def unreachable(address: str, why: str) -> Failure:
    advice = "check that it runs, that this is its gRPC port, and that you give its authority if it uses TLS"
    if "http1.x server" in why:
        advice = "give the gRPC port of a node, or let the proxy accept HTTP/2 (in nginx, add http2 to listen)"
    return Failure(Verdict.NOT_NOW, "UNREACHABLE", f"no node can be reached at {address}; {advice}. Cause: {why}")


def displaced(address: str, cluster: str, other: str) -> Failure:
    what = f"{address} leads to another cluster, which is no recovery of this client's cluster {cluster}"
    advice = "check the endpoints and the disks of the nodes. If the other cluster is meant, connect a new client"
    return Failure(Verdict.REFUSED, "WRONG_CLUSTER", f"{what}; {advice}", {"cluster_id": other})


def other_cluster(address: str) -> Failure:
    what = f"{address} has not shown that it belongs to the cluster which this client has used so far"
    return Failure(Verdict.NOT_NOW, "WRONG_CLUSTER", f"{what}; check that all endpoints lead to one cluster")
