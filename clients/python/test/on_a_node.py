"""Tests as a user writes them, for `test_fixtures`. They also try what the cases of all clients leave out."""

import os
import re
from dataclasses import replace
from decimal import Decimal
from pathlib import Path

import pytest

from ringhold import JSON, Client, Put


@pytest.mark.parametrize("turn", [1, 2])
def test_each_test_begins_without_keys(ringhold_client: Client, turn: int) -> None:
    assert ringhold_client.keyspace("default").strings().increment("visits") == 1
    [cluster] = Path(os.environ["TMPDIR"]).glob("*/data/cluster.json")
    Path("pid").write_text(re.findall(r'"pid"\s*:\s*(\d+)', cluster.read_text())[0])


def test_scans_of_several_pages_with_binary_keys(ringhold_client: Client) -> None:
    store = ringhold_client.keyspace("default").prefix("{a}\udcff").bytes()
    keys = [f"{number:04}\udcfe" for number in range(2002)]
    for third in range(3):
        store.batch(*(Put(key, bytes(2000)) for key in keys[third::3]))
    assert list(store.keys()) == [entry.key for entry in store.scan()] == list(store.get_many(*keys)) == keys
    assert list(store.keys(reverse=True)) == keys[::-1]
    assert list(store.keys(after=keys[3], limit=1500)) == keys[4:1504]
    assert [entry.key for entry in store.snapshot(after=keys[-1], limit=2, reverse=True)] == [keys[-2], keys[-3]]
    with store.mirror() as mirror:
        assert list(mirror.to_dict()) == keys


def test_sql_keeps_the_types(ringhold_client: Client) -> None:
    row = (True, 2**70, Decimal("0.1"), {"a": [1]}, None)
    ringhold_client.sql("INSERT INTO default (key, a, b, c, d, e) VALUES (?, ?, ?, ?, ?, ?)", "k", *row)
    assert ringhold_client.sql("SELECT a, b, c, d, e FROM default").rows == [row]
    assert ringhold_client.keyspace("default").codec(JSON).get_many("k")["k"]["d"] == {"a": [1]}


def test_an_attached_key_ends_with_its_lock(ringhold_client: Client) -> None:
    store = ringhold_client.keyspace("default").strings()
    with store.lock("jobs") as lock:
        store.put("{jobs}worker", "me", fence=replace(lock.fence, attach=True))
        assert store.count() == 2
    assert store.count() == 0
