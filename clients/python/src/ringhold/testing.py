"""Fixtures with a real node. pytest finds them once this package is installed."""

import os
import random
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest

from . import Client, connect


@pytest.fixture(scope="session")
def ringhold_endpoint() -> Iterator[str]:
    """HOST:PORT of a node that runs until the tests end. The `kv` of the variable KV or of PATH starts it."""
    name = os.environ.get("KV") or "kv"
    if not (found := shutil.which(name)):
        pytest.fail(f"no node was started: there is no program {name}; put kv on PATH, or set KV", pytrace=False)
    kv = os.path.abspath(found)
    with tempfile.TemporaryDirectory(prefix="ringhold-") as home:
        port = _free_base_port()
        try:
            _local(kv, home, "up", "--nodes", "1", "--detach", "--base-port", str(port))
            yield f"127.0.0.1:{port}"
        finally:
            if Path(home, "data", "cluster.json").exists():
                _local(kv, home, "down")


@pytest.fixture
def ringhold_client(ringhold_endpoint: str) -> Iterator[Client]:
    """A client of that node. The keyspace `default` is empty."""
    with connect(ringhold_endpoint) as client:
        store = client.keyspace("default").bytes()
        store.delete_many(*store.keys())
        yield client


def _local(kv: str, home: str, *arguments: str) -> None:
    # The user's variables are for another cluster, and later commands of kv must not take this node for it.
    variables = {name: value for name, value in os.environ.items() if not name.startswith(("RINGHOLD_", "QUARKUS_"))}
    variables["XDG_STATE_HOME"] = home
    command = [kv, "local", *arguments, "--data", str(Path(home, "data"))]
    done = subprocess.run(command, env=variables, capture_output=True, errors="replace", check=False)
    if done.returncode:
        logs = "".join(log.read_text(errors="replace")[-4000:] for log in Path(home).glob("data/*/log/server.log"))
        pytest.fail(f"kv local {arguments[0]} failed:\n{done.stdout}{done.stderr}{logs}", pytrace=False)


def _free_base_port() -> int:
    # Below the ports that outgoing connections get. Not from `random` itself, which parallel runs may seed alike.
    for base in random.SystemRandom().sample(range(20000, 30000), 100):
        with suppress(OSError):
            for offset in (0, 100, 200, 300):
                socket.create_server(("127.0.0.1", base + offset)).close()
            return base
    pytest.fail("no node was started: found no free ports on 127.0.0.1 from 20000 to 30300", pytrace=False)
