"""The endpoint of a running client comes to lead to another cluster."""

import json
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest

from cluster import Kv, free_base_port
from drivers import CLIENTS, Driver, connect
from processes import until


class Pair:
    """Two nodes, so that the loss of one disk is the loss of the majority."""

    def __init__(self, directory: Path) -> None:
        self.data, self.port = directory / "data", free_base_port()
        self.endpoint = f"127.0.0.1:{self.port}"
        self.kv = Kv(
            XDG_STATE_HOME=directory, RINGHOLD_ENDPOINTS=self.endpoint, JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1"
        )

    def local(self, command: str) -> str:
        return self.kv(f"local {command} --data", self.data)

    def up(self, nodes: int) -> None:
        self.local(f"up --nodes {nodes} --detach --base-port {self.port}")

    def recover(self) -> None:
        self.local("wipe 1")
        plan = json.loads(self.kv.once_ready("recover --timeout 1m"))["plan_id"]
        # The survivor exits, and may do so before it has answered.
        with suppress(AssertionError):
            self.kv(f"recover --timeout 10s --confirm {plan}")
        until(lambda: not self.is_running(), "the survivor exits")
        self.local("start")

    def is_running(self) -> bool:
        return "pid" in json.loads(self.local("ps --json"))["nodes"][0]


@pytest.fixture
def pair(tmp_path: Path) -> Iterator[Pair]:
    pair = Pair(tmp_path)
    try:
        pair.up(2)
        yield pair
    finally:
        pair.local("down")


def test_clients_follow_a_recovery_and_no_other_cluster(pair: Pair) -> None:
    with ExitStack() as running:
        drivers: list[Driver] = [running.enter_context(connect(client, pair.endpoint)) for client in CLIENTS]
        for driver in drivers:
            # The fence works as long as the cluster is the same.
            driver.check("lock {a} 3600000 -> $token", "put {a}1 old fence -> *", "watch -> ok")

        pair.recover()
        for driver in drivers:
            driver.check(
                "get {a}1 -> old",
                "put {a}1 new fence -> error refused WRONG_CLUSTER",
                "next -> error refused WRONG_CLUSTER",
                "put {a}1 new -> *",
                "held -> false",
            )

        pair.local("down")
        pair.data = pair.data.with_name("other")
        pair.up(1)
        for driver in drivers:
            driver.check("get {a}1 -> error refused WRONG_CLUSTER", "put {a}1 lost -> error refused WRONG_CLUSTER")
        assert pair.kv("count") == "0"
