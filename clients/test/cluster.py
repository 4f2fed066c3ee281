"""Three real nodes."""

import json
import os
import random
import signal
import socket
from contextlib import ExitStack, closing, suppress
from http.client import HTTPConnection
from pathlib import Path

from processes import ROOT, run, until

KV = Path(os.environ.get("KV") or ROOT / "kv").resolve()
NODES = range(3)


def free_base_port() -> int:
    while True:
        base = random.randrange(20_000, 30_000)
        with suppress(OSError), ExitStack() as held:
            for port in (base + kind + node for kind in (0, 100, 200, 300) for node in NODES):
                held.enter_context(socket.create_server(("127.0.0.1", port)))
            return base


class Kv:
    """The command line, for one cluster."""

    def __init__(self, **variables: object) -> None:
        self.variables = variables

    def __call__(self, command: str, *more: str | Path) -> str:
        return run(KV, *command.split(), *more, variables=self.variables).strip()

    def once_ready(self, command: str) -> None:
        """New nodes refuse much until they have agreed on their feature level."""

        def accepted() -> bool:
            try:
                self(command, "--json")
            except AssertionError as error:
                if any(reason in str(error) for reason in ("BUILD_TOO_OLD", "NOT_READY", "UNAVAILABLE", "UNREACHABLE")):
                    return False
                raise
            return True

        until(accepted, f"kv {command} is accepted")


class Cluster:
    def __init__(self, directory: Path) -> None:
        self.data = directory / "data"
        self.port = free_base_port()
        self.alive = list(NODES)
        self.addresses = [f"127.0.0.1:{self.port + node}" for node in NODES]
        self.kv = Kv(XDG_STATE_HOME=directory, RINGHOLD_ENDPOINTS=self.endpoints(), RINGHOLD_SHARDS=3)

    def endpoints(self, first: int = 0) -> str:
        return ",".join(self.addresses[first:] + self.addresses[:first])

    def local(self, command: str) -> None:
        self.kv(f"local {command} --data", self.data)

    def start(self) -> None:
        # The nodes end before the full compiler pays.
        kv = Kv(**self.kv.variables, JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1")
        kv(f"local up --nodes {len(NODES)} --detach --base-port {self.port} --data", self.data)
        for keyspace in ("carts", "likes --policy counter", "tags --policy add_wins_set"):
            self.kv.once_ready(f"keyspace create {keyspace} --mode available")

    def leader(self, key: str) -> int:
        def name() -> str:
            return json.loads(self.kv("where --json", key))["leader"] or ""

        return int(until(name, f"{key} has a leader").removeprefix("node-"))

    def number(self, key: str) -> int:
        """Reads a counter without any of the clients."""
        with closing(HTTPConnection("127.0.0.1", self.port + 200 + self.alive[0])) as connection:
            connection.request("GET", f"/api/v1/kv/{key}")
            response = connection.getresponse()
            return 0 if response.status == 404 else int(response.read())

    def kill(self, node: int) -> None:
        """Without `kv`, in whose starting time the programs under test could finish."""
        os.kill(json.loads((self.data / "cluster.json").read_text())["nodes"][node]["pid"], signal.SIGKILL)
        self.alive.remove(node)
