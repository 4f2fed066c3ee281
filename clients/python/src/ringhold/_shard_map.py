"""Tells which node should get a request. A wrong answer only costs time, because every node forwards."""

from bisect import bisect_right
from dataclasses import dataclass, field

from google.protobuf.message import Message

from ._hash import RING, key_hash, share_tag
from ._settings import ENDPOINT
from .v1 import kv_pb2 as wire

# The answers to these requests have a receipt as their first field.
POINT_REQUESTS = (
    wire.GetRequest,
    wire.PutRequest,
    wire.EditRequest,
    wire.DeleteRequest,
    wire.AcquireLeaseRequest,
    wire.RenewLeaseRequest,
)


def routing_key(request: Message) -> bytes | None:
    """The key whose leader should get the request. Without a key, any node is as good as another."""
    if isinstance(request, POINT_REQUESTS):
        return request.key
    match request:
        case wire.GetManyRequest() | wire.DeleteManyRequest() if request.keys:
            return request.keys[0]
        case wire.BatchRequest() if request.operations:
            counters = [one.edit.key for one in request.operations if one.edit.HasField("increment")]
            return anchor(counters or [one.put.key or one.delete.key or one.edit.key for one in request.operations])
        case wire.TxnRequest():
            ranges = [check.key for check in request.checks if check.HasField("if_count")]
            counters = [one.key for one in request.writes if one.HasField("increment") and len(request.writes) > 1]
            keys = [check.key for check in request.checks] + [one.key for one in request.writes]
            return anchor(ranges or counters or keys)
        # A snapshot is not routed, because taking it can involve all shards.
        case wire.ScanRequest() if not request.HasField("snapshot") and share_tag(request.start, request.end):
            return request.start
        case wire.TurnRequest():
            return request.key
    return None


def anchor(keys: list[bytes]) -> bytes | None:
    """The shard of this key will decide a transaction, so its leader needs the fewest calls."""
    return min(keys, key=lambda key: (len(key), key), default=None)


def receipt_of(request: Message, answer: bytes) -> wire.Receipt | None:
    return wire.PutResponse.FromString(answer).receipt if isinstance(request, POINT_REQUESTS) else None


@dataclass
class Shard:
    """Nodes are given by their addresses."""

    replicas: list[str] = field(default_factory=list)
    leader: str = ""
    term: int = 0

    @property
    def has_leader(self) -> bool:
        return self.leader in self.replicas


class ShardMap:
    """Merges the maps of one cluster's nodes, each of which may lag or know only some of the leaders."""

    def __init__(self, cluster: str = "") -> None:
        self.cluster = cluster
        self.addresses: set[str] = set()
        self._epoch = 0
        self._shards: list[Shard] = []
        # Where each arc of the ring begins, and the number of its shard, in the order of the ring.
        self._arcs: list[tuple[int, int]] = []

    def candidates(self, key: bytes) -> list[str]:
        """The leader of the key's shard if it is known, and then the other replicas, which can tell who leads."""
        if len(self.addresses) < 2 or not self._arcs:
            return []
        arc = bisect_right(self._arcs, (key_hash(key), RING)) - 1 if len(self._arcs) > 1 else 0
        shard = self._shards[self._arcs[arc][1]]
        return sorted(shard.replicas, key=lambda replica: replica != shard.leader)

    def learn(self, answer: wire.ClusterMapResponse) -> None:
        addresses = {node.name: node.address for node in answer.nodes if ENDPOINT.fullmatch(node.address)}
        if answer.epoch >= self._epoch:
            count = len(answer.shards)
            self._shards += [Shard() for _ in range(len(self._shards), count)]
            starts = answer.arc_starts or [(RING * number + count - 1) // count for number in range(count)]
            self._arcs = sorted(zip(starts, range(count)))
            self._epoch, self.addresses = answer.epoch, set(addresses.values())
            for shard, told in zip(self._shards, answer.shards):
                shard.replicas = [addresses[name] for name in told.replicas if name in addresses]
        for shard, told in zip(self._shards, answer.shards):
            # A guess has the term 0, so it replaces no leader that a replica has named.
            leader = told.leader or told.guessed_leader
            if leader in addresses and told.term >= shard.term:
                shard.leader, shard.term = addresses[leader], told.term

    def observe(self, receipt: wire.Receipt, address: str) -> bool:
        """Notices an election or a split in a receipt, and tells whether the map at that address would say more."""
        if receipt.shard >= len(self._shards):
            return bool(self._shards)
        shard = self._shards[receipt.shard]
        if receipt.term > shard.term:
            # The former leader may be frozen, so the other replicas are asked first.
            shard.replicas = sorted(shard.replicas, key=lambda replica: replica == shard.leader)
            shard.leader, shard.term = "", receipt.term
        return not shard.has_leader and address in shard.replicas
