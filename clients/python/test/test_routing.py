"""Requests go to the leaders that can be reached in our cluster, and otherwise to the endpoint without delay."""

import asyncio
import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import grpc
import pytest
from clock import Clock
from fake_node import FakeCluster, Fault
from grpc import ChannelConnectivity

import ringhold
from ringhold import Store, aio
from ringhold._channel import Headers
from ringhold._runtime import finish
from ringhold._shard_map import routing_key
from ringhold.v1 import kv_pb2 as wire

# These keys are in the first and in the second half of the ring.
LOW, HIGH = "b", "a"


@dataclass
class Connection:
    network: Network
    node: str
    closed: bool = False

    def connectivity(self) -> ChannelConnectivity:
        return self.network.states.get(self.node, ChannelConnectivity.READY)

    def call(self, path: str, request: bytes, headers: Headers, seconds: float) -> bytes:
        network, cluster = self.network, self.network.clusters.get(self.node, "ours")
        if self.node in network.frozen or self.node in network.states:
            network.pass_time(seconds)
            raise error(Fault(code=grpc.StatusCode.DEADLINE_EXCEEDED))
        if cluster and (meant := dict(headers).get("ringhold-cluster-id", cluster)) != cluster:
            raise error(Fault("WRONG_CLUSTER", metadata={"cluster_id": cluster, "recovered_from": meant}))
        if "Map" in path:
            network.maps += 1
            return network.map_at(self.node, cluster).SerializeToString()
        network.served_by = self.node
        shard = len(network.shards) - 1 if wire.GetRequest.FromString(request).key == HIGH.encode() else 0
        return wire.PutResponse(receipt=wire.Receipt(shard=shard, term=network.term)).SerializeToString()

    def stream(self, path: str, request: bytes, headers: Headers, seconds: float) -> EmptyPage:
        self.network.served_by = self.node
        return EmptyPage()

    def close(self) -> None:
        self.closed = True


class EmptyPage:
    def __next__(self) -> bytes:
        return b""

    def cancel(self) -> None:
        pass


def error(fault: Fault) -> grpc.RpcError:
    trailers = grpc.aio.Metadata(("grpc-status-details-bin", fault.status()))
    return grpc.aio.AioRpcError(fault.code, grpc.aio.Metadata(), trailers)


class Network(Clock):
    """Each node is a letter. The endpoint is `e`, which holds no replica and so knows no leader."""

    def __init__(self) -> None:
        super().__init__()
        self.shards = ["ba", "dc"]  # The first replica leads.
        self.term = self.epoch = 1
        self.states: dict[str, ChannelConnectivity] = {}
        self.clusters: dict[str, str] = {}
        self.frozen = self.served_by = ""
        self.maps = 0
        self.connections: list[Connection] = []

    def channel(self, target: str, tls: object) -> Any:
        self.connections.append(Connection(self, target.removeprefix("dns:///")[0]))
        return self.connections[-1]

    def map_at(self, node: str, cluster: str) -> wire.ClusterMapResponse:
        answer = wire.ClusterMapResponse(cluster_id=cluster, epoch=self.epoch)
        for name in "abcde":
            answer.nodes.add(name=name, address=f"{name}:1")
        for replicas in self.shards:
            shard = answer.shards.add(replicas=sorted(replicas))
            if node in replicas:
                shard.leader, shard.term = replicas[0], self.term
        return answer

    def settled(self, store: Store[str]) -> str:
        """The nodes that get LOW and HIGH after a few requests."""
        nodes = ""
        for key in (LOW, HIGH) * 5:
            store.put(key, "")
            nodes += self.served_by
        return nodes[-2:]


@pytest.fixture
def network(monkeypatch: pytest.MonkeyPatch) -> Network:
    network = Network()
    monkeypatch.setattr("ringhold._blocking.Threads", lambda: network)
    return network


@pytest.fixture
def store(network: Network) -> Store[str]:
    return ringhold.connect("e:1").keyspace("").strings()


def test_requests_find_their_leaders_and_then_need_no_map(network: Network) -> None:
    with ringhold.connect("e:1") as client:
        assert network.settled(store := client.keyspace("").strings()) == "bd"
        network.maps, network.time = 0, 5
        assert (network.settled(store), network.maps) == ("bd", 0)
    assert all(connection.closed for connection in network.connections)


@pytest.mark.parametrize(
    ("start", "end", "is_routed"),
    [
        (b"a{t}k", b"a{t}z", True),
        (b"a{t}", b"a{t~", True),
        (b"a{t}", b"a{t~\0", False),
        (b"a{t}", b"", False),
        (b"a{}", b"a{~", False),
        (b"a{t", b"a{u", False),
    ],
)
def test_only_a_scan_of_one_tag_goes_to_a_leader(start: bytes, end: bytes, is_routed: bool) -> None:
    assert routing_key(wire.ScanRequest(start=start, end=end)) == (start if is_routed else None)
    assert routing_key(wire.ScanRequest(start=start, end=end, snapshot="")) is None


def test_scans_alone_follow_a_new_leader(network: Network, store: Store[str]) -> None:
    for term, replicas in enumerate(["ba", "ab"], start=1):
        network.shards, network.term = [replicas], term
        for _ in range(3):
            network.pass_time(11)
            for _ in range(5):
                assert list(store.scan("{tag}")) == []
        assert network.served_by == replicas[0]


def default_nodes(network: Network, monkeypatch: pytest.MonkeyPatch, endpoints: str) -> str:
    """The node that a client stays with, for each of three random draws."""
    draws, nodes, network.shards = iter(range(3)), "", ["d"]
    network.states["d"] = ChannelConnectivity.CONNECTING
    monkeypatch.setattr("random.getrandbits", lambda _: next(draws))
    for _ in range(3):
        with ringhold.connect([f"{node}:1" for node in endpoints]) as client:
            nodes += network.settled(client.keyspace("").strings())[-1]
    assert all(connection.closed for connection in network.connections)
    return nodes


@pytest.mark.parametrize(
    ("ours", "theirs", "nodes"), [("x", "x", "abz"), ("x", "y", "aba"), ("x", "", "aba"), ("", "", "aba")]
)
def test_clients_spread_over_the_endpoints_of_the_first_ones_cluster(
    network: Network, monkeypatch: pytest.MonkeyPatch, ours: str, theirs: str, nodes: str
) -> None:
    network.clusters = {"a": ours, "b": ours, "z": theirs}
    assert (default_nodes(network, monkeypatch, "abz"), network.time) == (nodes, 0)


@pytest.mark.parametrize(("dead", "nodes", "attempts"), [("a", "bcb", 3), ("b", "aac", 0)])
def test_spreading_never_waits_for_a_dead_endpoint(
    network: Network, monkeypatch: pytest.MonkeyPatch, dead: str, nodes: str, attempts: int
) -> None:
    network.states[dead] = ChannelConnectivity.CONNECTING
    assert default_nodes(network, monkeypatch, "abc") == nodes
    assert network.time <= attempts * 3.1


@pytest.mark.parametrize(("shards", "leaders"), [(["ab"], "aa"), (["dc"], "dd"), (["ba", "ab"], "ba")])
def test_routes_follow_an_election_a_move_and_a_split(
    network: Network, store: Store[str], shards: list[str], leaders: str
) -> None:
    network.shards = ["ba"]
    assert network.settled(store) == "bb"
    network.shards, network.epoch, network.time = shards, 2, 2
    network.term += len(shards) == 1
    assert network.settled(store) == leaders


@pytest.mark.parametrize("state", [ChannelConnectivity.CONNECTING, ChannelConnectivity.TRANSIENT_FAILURE])
def test_hidden_nodes_cost_no_time_and_are_used_once_they_connect(
    network: Network, store: Store[str], state: ChannelConnectivity
) -> None:
    network.states = dict.fromkeys("abcd", state)
    for second in range(60):
        assert (network.settled(store), network.time) == ("ee", second)
        network.pass_time(1)
    assert len(network.connections) <= 25 and network.maps <= 6
    network.states, network.time = {}, 90
    assert network.settled(store) == "bd"


@pytest.mark.parametrize(("ours", "theirs"), [("x", "y"), ("x", ""), ("", ""), pytest.param("x", "x", id="control")])
def test_a_leader_is_used_only_with_our_id(network: Network, store: Store[str], ours: str, theirs: str) -> None:
    network.clusters = dict.fromkeys("abcd", theirs) | {"e": ours}
    nodes = set()
    for _ in range(5):
        store.put(LOW, "")
        nodes.add(network.served_by)
    assert (nodes, network.time) == (set("eab" if theirs == "x" else "e"), 0)


def test_a_frozen_leader_costs_one_attempt(network: Network, store: Store[str]) -> None:
    network.settled(store)
    network.frozen, network.shards[0], network.term = "b", "ab", 2
    assert network.settled(store) == "ad" and network.time < 3.1


def test_requests_without_a_receipt_leave_an_isolated_leader(
    network: Network, store: Store[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ringhold._nodes.receipt_of", lambda *_: None)
    assert network.settled(store) == "bd"
    network.frozen, network.shards[0], network.term = "b", "ab", 2
    network.pass_time(11)
    assert network.settled(store) == "ad"
    network.frozen, network.time = "", 60
    assert network.settled(store) == "ad"


def test_routes_do_not_keep_the_client_in_a_cluster_that_the_endpoints_have_left(
    network: Network, store: Store[str]
) -> None:
    assert network.settled(store) == "bd"
    network.clusters["e"], network.time = "new", 11
    assert network.settled(store) == "ee"


def test_a_renewal_does_not_wait_for_the_check_of_a_leader(network: Network, store: Store[str]) -> None:
    network.frozen = "abcd"
    with store.lock(LOW) as lock:
        network.spawned.pop().close()
        finish(lock._core._renew(lock._core._calls))
    assert network.time == 0


@pytest.mark.parametrize("blocking", [True, False])
def test_grpc_connects_to_a_leader_in_the_background(cluster: FakeCluster, other: FakeCluster, blocking: bool) -> None:
    def until_routed(get: Callable[[str], object]) -> None:
        give_up = time.monotonic() + 60
        while not other.requests["Get"]:
            assert time.monotonic() < give_up
            get("k")

    endpoint, leader, other.id = cluster.start(), other.start(), cluster.id
    for each in (cluster, other):
        each.advertised, each.leader = [endpoint, leader], leader
    if blocking:
        with ringhold.connect(endpoint) as client:
            until_routed(client.keyspace("").strings().get)
    else:
        with asyncio.Runner() as runner:
            tasks = aio.connect(endpoint)
            until_routed(lambda key: runner.run(tasks.keyspace("").strings().get(key)))
            runner.run(tasks.close())
