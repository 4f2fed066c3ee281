"""What kv load and kv export need real nodes for."""

import json

import pytest
from conftest import until

RECORD = '{{"key": "{}", "value": {}}}\n'


@pytest.mark.parametrize("name, options", [
    ("last-strong", ""),
    ("last-siblings", "--mode available"),
    ("last-clock", "--mode available --policy last_write_wins_may_lose_data"),
])
def test_the_last_record_of_a_key_wins(cluster, name, options):
    create(cluster, name, options)
    records = "".join(RECORD.format(f"k{n % 10}", n) for n in range(200))
    cluster.run(f"kv load - --keyspace {name} --last-wins", records)
    assert exported(cluster, name) == [(f"k{n % 10}", n) for n in range(190, 200)]
    cluster.run(f"kv keyspace drop {name}")


def test_siblings_load_as_they_were_exported(cluster):
    create(cluster, "siblings", "--mode available")
    cluster.run("kv load - --keyspace siblings", RECORD.format("k", 1) + RECORD.format("k", 2))
    assert exported(cluster, "siblings") == [("k", 1), ("k", 2)]
    cluster.run("kv keyspace drop siblings")


def create(cluster, name, options):
    cluster.run(f"kv keyspace create {name} {options}")
    until(lambda: cluster.attempt(f"kv export --keyspace {name}").returncode == 0)


def exported(cluster, name):
    records = map(json.loads, cluster.run(f"kv export --keyspace {name}").splitlines())
    return sorted((record["key"], record["value"]) for record in records)
