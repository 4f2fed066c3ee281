"""Requests go to any member of the cluster that the endpoints lead to, and to no other cluster."""

from collections.abc import Callable
from contextlib import suppress

import pytest
from fake_node import LOST, FakeCluster, Fault

import ringhold
from ringhold import Client, Error, Indeterminate, Refused, Store, Transaction, Unavailable
from ringhold._directory import Directory
from ringhold.v1 import kv_pb2 as wire

pytestmark = pytest.mark.usefixtures("clock")


def put_after_the_only_endpoint_died(cluster: FakeCluster) -> None:
    with ringhold.connect(endpoint := cluster.start()) as client:
        store = client.keyspace("default").strings()
        store.get("k")
        cluster.nodes[endpoint].stop(None).wait()
        store.get("k")
        store.put("k", "v")


def test_a_member_takes_over_from_the_only_endpoint(cluster: FakeCluster, other: FakeCluster) -> None:
    cluster.advertised = [other.start(), cluster.start(), other.start()]
    other.script["ClusterMap"] = [Fault("UNAUTHENTICATED")]
    put_after_the_only_endpoint_died(cluster)
    assert cluster.entries and not other.entries


@pytest.mark.parametrize(("ours", "theirs"), [("a", "b"), ("a", ""), ("", ""), pytest.param("a", "a", id="control")])
def test_an_advertised_address_is_used_only_with_our_id(
    cluster: FakeCluster, other: FakeCluster, ours: str, theirs: str
) -> None:
    cluster.id, other.id, cluster.advertised = ours, theirs, [other.start()]
    with suppress(Unavailable):
        put_after_the_only_endpoint_died(cluster)
    assert bool(other.entries) == (theirs == "a")


@pytest.mark.parametrize("then", ["ours is back", "a recovery comes"])
def test_a_cluster_that_is_no_recovery_gets_nothing(
    cluster: FakeCluster, other: FakeCluster, store: Store[str], then: str
) -> None:
    def watch() -> object:
        with store.watch(position="0") as changes:
            return next(changes)

    store.put("k", "ours")
    cluster.replaced_by, other.is_recovery = other, False
    calls: list[Callable[[], object]] = [lambda: store.put("k", "v"), lambda: store.get("k"), watch]
    for call in calls:
        with pytest.raises(Refused, match="no recovery of this client's cluster ours"):
            call()
    assert set(other.requests) == {"ClusterMap"}
    cluster.replaced_by, other.is_recovery = None if then == "ours is back" else other, True
    assert store.get("k") == ("ours" if then == "ours is back" else None)


def test_plain_calls_go_on_in_a_recovery(cluster: FakeCluster, other: FakeCluster, store: Store[str]) -> None:
    store.increment("n")
    cluster.replaced_by = other
    assert store.increment("n") == 1


@pytest.mark.parametrize("ignored", [[], pytest.param(["ringhold-cluster-id"], id="control")])
def test_a_version_does_not_count_in_a_new_cluster(
    cluster: FakeCluster, other: FakeCluster, store: Store[str], ignored: list[str]
) -> None:
    assert store.put("k", "ours") == other.write(b"k", b"theirs") == 1
    cluster.replaced_by, other.ignored = other, ignored
    with suppress(Refused):
        store.delete("k", if_version=1)
    assert bool(other.entries) == (not ignored)


def test_a_write_in_doubt_is_not_repeated_in_a_new_cluster(
    cluster: FakeCluster, other: FakeCluster, store: Store[str]
) -> None:
    store.get("k")
    cluster.script.update(Put=[LOST], ClusterMap=[lambda: setattr(cluster, "replaced_by", other)])
    with pytest.raises(Indeterminate, match="WRONG_CLUSTER"):
        store.put("k", "v")
    assert not other.entries


def test_a_lock_does_not_count_in_a_new_cluster(
    cluster: FakeCluster, other: FakeCluster, client: Client, store: Store[str]
) -> None:
    with store.lock("lock") as lock:
        assert other.write(b"lock", b"theirs") == lock.token
        cluster.replaced_by = other
        assert (store.get("lock"), lock.held) == ("theirs", False)
        calls: list[Callable[[], object]] = [
            lambda: store.put("k", "v", fence=lock.fence),
            lambda: store.increment("k", fence=lock.fence),
            lambda: store.persist("k", fence=lock.fence),
            lambda: store.update("k", str.upper, initial="", fence=lock.fence),
            lambda: store.batch(ringhold.Delete("k"), fence=lock.fence),
            lambda: store.delete_many("k", fence=lock.fence),
            lambda: store.delete_prefix("k", fence=lock.fence),
            lambda: client.transact(lambda tx: tx.delete(store, "k", fence=lock.fence)),
            lambda: client.transact(lambda tx: tx.put(store, "k", tx.get(store, "k") or "", fence=lock.fence)),
        ]
        for call in calls:
            with pytest.raises(Refused, match="WRONG_CLUSTER"):
                call()
    assert set(other.requests) == {"ClusterMap", "Get"}


@pytest.mark.parametrize("verb", ["scan", "snapshot", "delete_prefix", "update", "transact", "watch"])
def test_an_operation_does_not_go_on_in_a_new_cluster(
    cluster: FakeCluster, other: FakeCluster, client: Client, store: Store[str], verb: str
) -> None:
    def copy(tx: Transaction) -> None:
        tx.put(store, "k2", tx.get(store, "k1") or "")

    def watch() -> object:
        with store.watch(position="0") as changes:
            return [next(changes) for _ in range(3)]

    for key in (b"k1", b"k2", b"k3", b"k4"):
        assert cluster.write(key, b"ours") == other.write(key, b"theirs")
    for method in ("Get", "Scan", "Watch"):
        cluster.script[method] = [lambda: setattr(cluster, "replaced_by", other)]
    calls: dict[str, Callable[[], object]] = {
        "scan": lambda: list(store.scan()),
        "snapshot": lambda: list(store.snapshot()),
        "delete_prefix": lambda: store.delete_prefix("k"),
        "update": lambda: store.update("k1", str.upper),
        "transact": lambda: client.transact(copy),
        "watch": watch,
    }
    with pytest.raises(Error, match="WRONG_CLUSTER"):
        calls[verb]()
    assert set(other.requests) == {"ClusterMap"}


@pytest.mark.parametrize(
    ("events", "meant"),
    [
        ("a=old b=new a=old b=new", "old"),
        ("a=old b=new a=down b=new", "old"),
        ("a=old a=new b=old a=new", "old"),
        ("a=old member=new", "old"),
        ("a=old a=new b=down a=new", "new"),
        ("a=old b=new a=new", "new"),
        ("a=old a=stranger b=stranger a=stranger", "old"),
        ("a=old a=stranger b=stranger b=new a=stranger", "new"),
    ],
)
def test_the_endpoints_say_which_cluster_is_meant(events: str, meant: str) -> None:
    directory = Directory(["a", "b"], first=0)
    for address, answer in (event.split("=") for event in events.split()):
        if answer == "down":
            directory.failed(address, 0, has_answered=False)
        else:
            recovered_from = "old" if answer == "new" else ""
            is_admitted = directory.admit(address, wire.ClusterMapResponse(cluster_id=answer), recovered_from)
            assert is_admitted == (answer == directory.cluster)
    assert directory.cluster == meant
