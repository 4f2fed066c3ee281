import pickle
from concurrent.futures import ThreadPoolExecutor

import grpc
import pytest
from clock import Clock
from fake_node import LOST, NO_LEADER, FakeCluster, Fault

import ringhold
from ringhold import Client, ConditionFailed, Error, Indeterminate, Refused, Store, Unavailable
from ringhold._attempts import Attempts, Effect
from ringhold._failure import Failure, Verdict, timed_out, unreachable
from ringhold._identity import WINDOW, RequestIds
from ringhold.v1 import kv_pb2 as wire


@pytest.mark.parametrize(("ignored", "total"), [([], 1), pytest.param(["identity"], 3, id="control")])
def test_a_write_whose_answers_are_lost_is_applied_once(
    cluster: FakeCluster, store: Store[str], ignored: list[str], total: int
) -> None:
    cluster.ignored, cluster.script["Edit"] = ignored, [LOST, NO_LEADER, LOST]
    assert store.increment("n") == total


def test_threads_share_a_client_while_connections_break(cluster: FakeCluster) -> None:
    cluster.script["Edit"] += [LOST] * 10
    with ringhold.connect(cluster.start()) as client, ThreadPoolExecutor(8) as threads:
        assert sorted(threads.map(client.keyspace("default").strings().increment, "n" * 100)) == list(range(1, 101))


@pytest.mark.parametrize(
    ("faults", "kind", "reason"),
    [
        ([Fault("PERMISSION_DENIED")], Refused, "PERMISSION_DENIED"),
        ([LOST, Fault("PERMISSION_DENIED")], Indeterminate, "PERMISSION_DENIED"),
        ([LOST, Fault("CONDITION_FAILED")], ConditionFailed, "CONDITION_FAILED"),
        ([LOST, Fault("SESSION_EXPIRED")], Indeterminate, "SESSION_EXPIRED"),
        ([Fault(code=grpc.StatusCode.RESOURCE_EXHAUSTED), Fault("DISK_FULL")], Indeterminate, "SERVER_FAILED"),
        ([Fault("DISK_FULL")], Unavailable, "DISK_FULL"),
        ([LOST, NO_LEADER, Fault("DISK_FULL")], Indeterminate, "CONNECTION_LOST"),
    ],
)
def test_the_error_speaks_of_all_attempts(
    cluster: FakeCluster, store: Store[str], faults: list[Fault], kind: type[Error], reason: str
) -> None:
    cluster.script["Put"] += faults
    with pytest.raises(kind, match=reason):
        store.put("k", "v")


@pytest.mark.parametrize(("effect", "kind"), [(Effect.NONE, Unavailable), (Effect.ONCE, Indeterminate)])
def test_a_doubt_about_a_write_lasts_until_the_deadline(effect: Effect, kind: type[Error]) -> None:
    attempts, busy = Attempts(effect, usual=3), Failure(Verdict.NOT_NOW, "OVERLOADED", "", retry_after=2)
    assert attempts.patience(left=10) == 3
    attempts.pause_after(timed_out("node"), left=7)
    assert attempts.patience(left=7) == 4
    assert attempts.pause_after(busy, left=6) >= 2
    with pytest.raises(kind):
        attempts.pause_after(busy, left=1)


@pytest.mark.parametrize("is_connected", [True, False])
def test_a_last_attempt_that_times_out_hides_no_cause(is_connected: bool) -> None:
    attempts, last = Attempts(Effect.NONE, usual=3), timed_out("node")
    if not is_connected:
        last = unreachable("node", last.message)
        last.__cause__ = timed_out("node")
    attempts.pause_after(Failure(Verdict.NOT_NOW, "NO_LEADER", "the real cause"), left=7)
    attempts.pause_after(last, left=4)
    with pytest.raises(Unavailable, match="in time; before that: the real cause") as raised:
        attempts.pause_after(last, left=0)
    assert raised.value.reason == last.reason


def test_a_forgotten_client_begins_again(cluster: FakeCluster, store: Store[str]) -> None:
    cluster.script["Put"] = [Fault("SESSION_EXPIRED")]
    store.put("k", "v")
    assert [put.identity.request_id for put in cluster.requests["Put"]] == [1, 2]


@pytest.mark.parametrize(("told", "issued"), [("9000", 9000), ("1000", 5000), ("soon", 5000)])
def test_the_second_identity_is_not_older_than_the_time_of_the_shard(
    cluster: FakeCluster, clock: Clock, store: Store[str], told: str, issued: int
) -> None:
    clock.pass_time(5)
    cluster.script["Put"] = [Fault("SESSION_EXPIRED", metadata={"shard_time_ms": told})]
    store.put("k", "v")
    store.put("k", "v")
    assert [put.identity.issued_at_ms for put in cluster.requests["Put"]] == [5000, issued, 5000]


def test_an_open_request_is_neither_acknowledged_nor_left_behind() -> None:
    ids = RequestIds()
    first = ids.open(0)
    for _ in range(WINDOW - 1):
        later = ids.open(0)
        assert later.acknowledged_below == 1
        ids.close(later)
    beyond = ids.open(0)
    assert beyond.client_id != first.client_id
    ids.close(first)
    assert ids.open(0).acknowledged_below == beyond.request_id
    ids.close(beyond)
    assert ids.open(0).acknowledged_below == beyond.request_id + 1


def test_the_next_node_takes_over(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    store.increment("n")
    link = client._core._calls.nodes._links._current
    assert link
    cluster.nodes[link.address].stop(None).wait()
    assert store.increment("n") == 2


def test_a_write_that_reached_no_node_is_not_in_doubt(cluster: FakeCluster, store: Store[str]) -> None:
    cluster.script["ClusterMap"] += [LOST] * 100
    with pytest.raises(Unavailable, match="UNREACHABLE"):
        store.within(1).put("k", "v")
    assert not cluster.requests["Put"]


def test_writes_without_identity_are_retried_only_if_not_begun(cluster: FakeCluster, client: Client) -> None:
    cluster.script.update(Update=[NO_LEADER, LOST], Sql=[LOST, LOST])
    with pytest.raises(Indeterminate):
        client.keyspace("likes").available(ringhold.STRINGS).increment("n")
    with pytest.raises(Indeterminate):
        client.sql("DELETE FROM default")
    assert client.sql(" select 1").rows == []
    assert (len(cluster.requests["Update"]), len(cluster.requests["Sql"])) == (2, 3)


def test_a_call_that_stops_halfway_says_so(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    cluster.script["Sql"] = [wire.SqlResponse(changed=7, cursor="more"), Fault("PERMISSION_DENIED")]
    cluster.script["DeleteMany"] = [wire.BatchResponse(existed=[True] * 7), Fault("PERMISSION_DENIED")]
    for call in (lambda: client.sql("DELETE FROM default"), lambda: store.delete_many(*"k" * 1001)):
        with pytest.raises(Indeterminate, match="PARTIALLY_APPLIED") as raised:
            call()
        assert pickle.loads(pickle.dumps(raised.value)).metadata["changed"] == "7"


@pytest.mark.parametrize(("ignored", "value"), [([], "theirs!"), pytest.param(["condition"], "old!", id="control")])
def test_update_loses_no_other_write(cluster: FakeCluster, store: Store[str], ignored: list[str], value: str) -> None:
    cluster.ignored = ignored
    cluster.script["Edit"] = [lambda: cluster.write(b"k", b"new"), lambda: cluster.write(b"k", b"theirs")]
    assert store.update("k", lambda old: old + "!", initial="old") == value


def test_update_stops_after_a_put_in_doubt(cluster: FakeCluster, store: Store[str]) -> None:
    cluster.script["Edit"] = [LOST, Fault("SESSION_EXPIRED")]
    with pytest.raises(Indeterminate):
        store.update("k", lambda old: old + "!", initial="")
    assert store.get("k") == "!"


def test_a_closed_client_sends_nothing(client: Client, store: Store[str]) -> None:
    client.close()
    with pytest.raises(Unavailable, match="CLOSED"):
        store.put("k", "v")


def test_an_oversized_request_is_not_sent(cluster: FakeCluster, store: Store[str]) -> None:
    with pytest.raises(Refused, match="LIMIT_EXCEEDED"):
        store.put("k", "v" * (8 << 20))
    assert not cluster.requests


def test_a_forked_child_has_no_lock_and_takes_no_mutex(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    with pytest.MonkeyPatch.context() as patch, client, store.watch() as changes, store.lock("lock") as lock:
        patch.setattr("os.getpid", lambda: 0)
        # Whoever takes one of these fails, where a real child could hang.
        patch.setattr(client._core._calls.ids, "_guard", None)
        patch.setattr(client._core._calls.nodes._links, "_guard", None)
        patch.setattr(lock._core._ended, "_cond", None)
        assert not lock.held
        for call in (lambda: store.put("k", "v"), lambda: store.get("k"), changes.__next__, changes.__next__):
            with pytest.raises(RuntimeError, match="fork"):
                call()
    assert list(cluster.entries) == [b"lock"]
