"""Counts and statements read one snapshot, unless the caller declines."""

import pytest
from fake_node import FakeCluster, Fault

from ringhold import Client, Refused, Store
from ringhold.v1 import kv_pb2 as wire

ENDED = Fault("SNAPSHOT_ENDED")


def test_a_count_stays_in_its_snapshot_and_begins_again_when_that_ends(cluster: FakeCluster, store: Store[str]) -> None:
    cluster.script["Count"] = [
        wire.RangeStep(keys=100, resume=b"m", snapshot="old"),
        ENDED,
        wire.RangeStep(),  # The client releases the old snapshot.
        wire.RangeStep(keys=3, resume=b"n", snapshot="new"),
        wire.RangeStep(keys=4, snapshot="new"),
    ]
    assert store.count() == 7
    requests = cluster.requests["Count"]
    assert [request.snapshot for request in requests] == ["", "old", "old", "", "new"]
    assert requests[3] == requests[0] and not requests[0].no_snapshot


def test_a_count_gives_up_after_three_runs(cluster: FakeCluster, store: Store[str]) -> None:
    cluster.script["Count"] = [ENDED] * 3
    with pytest.raises(Refused) as caught:
        store.count()
    assert caught.value.reason == "SNAPSHOT_ENDED"


def test_the_snapshot_can_be_declined(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    cluster.script["Count"] = [wire.RangeStep()]
    cluster.script["Sql"] = [wire.SqlResponse()] * 3
    store.count(snapshot=False)
    for choice in (None, False, True):
        client.sql("SELECT COUNT(*) FROM default", snapshot=choice)
    assert cluster.requests["Count"][0].no_snapshot
    sent = [(request.snapshot, request.no_snapshot) for request in cluster.requests["Sql"]]
    assert sent == [(False, False), (False, True), (True, False)]
