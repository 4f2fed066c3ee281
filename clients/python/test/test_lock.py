from contextlib import suppress

import pytest
from clock import Clock
from fake_node import NO_LEADER, FakeCluster, Fault

from ringhold import ConditionFailed, Error, Fenced, Indeterminate, Store, Unavailable
from ringhold._runtime import finish


@pytest.mark.parametrize(
    ("ignored", "left"), [([], ("successor", None)), pytest.param(["condition"], (None, "late"), id="control")]
)
def test_a_former_holder_neither_writes_nor_unlocks(
    cluster: FakeCluster, store: Store[str], ignored: list[str], left: object
) -> None:
    cluster.ignored = ignored
    with store.lock("lock") as lock, suppress(Fenced):
        store.put("lock", "successor")
        store.put("{lock}k", "late", fence=lock.fence)
    assert (store.get("lock"), store.get("{lock}k")) == left


def test_its_time_counts_from_the_request(cluster: FakeCluster, clock: Clock, store: Store[str]) -> None:
    cluster.script["AcquireLease"] = [lambda: clock.pass_time(2)]
    with store.lock("lock", ttl=12) as lock:
        lock.lost()
        assert (clock.time, lock.held) == (12, False)


def test_after_a_long_wait_it_is_renewed_first(cluster: FakeCluster, clock: Clock, store: Store[str]) -> None:
    cluster.script["AcquireLease"] = [Fault("CONDITION_FAILED"), lambda: clock.pass_time(5)]
    cluster.script["RenewLease"] = [lambda: clock.pass_time(1)]
    with store.lock("lock", ttl=4) as lock:
        lock.lost()
        assert clock.time == 9


def test_renewals_outlast_failures_and_end_at_a_refusal(cluster: FakeCluster, clock: Clock, store: Store[str]) -> None:
    cluster.script["RenewLease"] = [NO_LEADER, Fault("DISK_FULL"), *[lambda: None] * 10, Fault("FENCED")]
    with store.lock("lock", ttl=12) as lock:
        finish(clock.spawned[0])
        assert (round(clock.time), lock.held) == (33, False)


def test_an_exception_releases_it(store: Store[str]) -> None:
    with pytest.raises(ConditionFailed, match="is taken"), store.lock("lock", holder="me"):
        assert store.get("lock") == "me"
        store.lock("lock", wait=0).__enter__()
    assert store.get("lock") is None


def test_a_slow_first_renewal_is_repeated(cluster: FakeCluster, clock: Clock, store: Store[str]) -> None:
    cluster.script.update(AcquireLease=[lambda: clock.pass_time(5)], RenewLease=[lambda: clock.pass_time(5)])
    with store.lock("lock", ttl=4) as lock:
        assert lock.held


def test_slow_first_renewals_end_at_the_timeout(cluster: FakeCluster, clock: Clock, store: Store[str]) -> None:
    cluster.script.update(AcquireLease=[lambda: clock.pass_time(5)], RenewLease=[lambda: clock.pass_time(5)] * 9)
    with pytest.raises(Unavailable, match="TIMEOUT"):
        store.lock("lock", ttl=4).__enter__()
    assert not cluster.entries


@pytest.mark.parametrize(("release", "kind"), [([], Unavailable), ([Fault("DISK_FULL")], Indeterminate)])
def test_a_failed_first_renewal_frees_the_lock_or_says_so(
    cluster: FakeCluster, clock: Clock, store: Store[str], release: list[Fault], kind: type[Error]
) -> None:
    cluster.script.update(AcquireLease=[lambda: clock.pass_time(5)], RenewLease=[Fault("DISK_FULL")], Delete=[*release])
    with pytest.raises(kind):
        store.lock("lock", ttl=4).__enter__()
    assert bool(cluster.entries) == (kind is Indeterminate)
