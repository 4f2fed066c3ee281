import inspect
import os
import subprocess
import sys
from pathlib import Path
from typing import Any, assert_type

import pytest
from fake_node import FakeCluster

import ringhold
from ringhold import Client, Codec, Refused, Store, aio
from ringhold.v1 import kv_pb2 as wire

PROJECT = Path(__file__).parents[1]


@pytest.mark.parametrize("name", ["Client", "Keyspace", "Store", "Available", "Watch", "Lock", "Transaction"])
def test_both_clients_have_the_same_calls(name: str) -> None:
    def calls(kind: type) -> dict[str, object]:
        methods = inspect.getmembers(kind, inspect.isfunction)
        return {call: inspect.signature(method).parameters for call, method in methods if not call.startswith("_")}

    assert calls(getattr(ringhold, name)) == calls(getattr(aio, name)) != {}


def test_a_codec_gives_its_type_to_the_store(client: Client) -> None:
    numbers = client.keyspace("default").codec(Codec[int](lambda n: b"%d" % n, int))
    assert assert_type(numbers.update("n", lambda n: n + 1, initial=0), int) == 1
    assert assert_type(numbers.get("n"), int | None) == 1
    with pytest.raises(Refused, match="CODEC_FAILED.*'n'"):
        numbers.put("n", "text")  # type: ignore[arg-type]


@pytest.mark.parametrize("options", [{"ttl": 0}, {"ttl": 1, "keep_ttl": True}, {"if_absent": True, "if_version": 1}])
def test_unclear_options_are_not_sent(store: Store[str], options: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match="nothing was sent"):
        store.put("k", "v", **options)


def test_a_tiny_time_to_live_does_not_mean_for_ever(cluster: FakeCluster, store: Store[str]) -> None:
    store.put("k", "v", ttl=0.0001)
    assert cluster.requests["Put"][0].ttl_ms == 1


def test_the_messages_are_those_of_the_proto(tmp_path: Path) -> None:
    subprocess.run([PROJECT / "generate", tmp_path], env=os.environ | {"PYTHON": sys.executable}, check=True)
    for file in ("ringhold/v1/kv_pb2.py", "ringhold/v1/kv_pb2.pyi"):
        assert (tmp_path / file).read_text() == (PROJECT / "src" / file).read_text(), "run clients/python/generate"


def test_a_value_that_does_not_fit_the_codec_is_named(cluster: FakeCluster, client: Client, store: Store[str]) -> None:
    cluster.write(b"k", b"\xff")
    cluster.write(b"next", b"")
    cluster.script["GetMany"] = [wire.GetManyResponse(answers=[wire.GetResponse(entry=cluster.entries[b"k"])])]
    cluster.script["GetSiblings"] = [wire.Siblings(values=[b"\xff"])]
    carts = client.keyspace("carts").available(ringhold.STRINGS)
    with store.watch(position="0") as changes:
        for read in (lambda: store.get("k"), lambda: store.get_many("k"), lambda: carts.get("k"), changes.__next__):
            with pytest.raises(Refused, match="CODEC_FAILED.*'k'"):
                read()
        assert next(changes).key == "next"


def test_a_foreign_sibling_does_not_fail_a_write(cluster: FakeCluster, client: Client) -> None:
    cluster.script["Update"] = [wire.Siblings(values=[b"\xff", b"milk"])]
    client.keyspace("carts").available(ringhold.STRINGS).put("k", "milk")
    assert [update.put for update in cluster.requests["Update"]] == [b"milk"]
