"""Backs up a large cluster under the load of `kv verify`, destroys it, and compares what comes back with the history.

These tests run only on demand:

    RESTORE_GB=0.005 RATE=16MiB tools/interfaces -k destroyed
    RESTORE_GB=5 DATA=FILE tools/interfaces -s -k destroyed
    RESTORE_GB=0.2 tools/interfaces -s -k throughput

With RATE=16MiB the backups have that fixed rate.
"""
import base64
import json
import os
import random
import shutil
import statistics
import subprocess
import time
from collections import defaultdict
from contextlib import ExitStack
from datetime import datetime, timezone

import pytest
from conftest import Cluster, until

GB = float(os.environ.get("RESTORE_GB", 0))
VALUE_BYTES = 16_000
BALLAST_KEYS = int(GB * 1e9 / VALUE_BYTES)
WINDOW_SECONDS = 10 + 10 * GB
WARM_UP_SECONDS, PAUSE_SECONDS, BACKUPS = 300, 45, 4
RATE = f"--rate {os.environ['RATE']}" if "RATE" in os.environ else ""

pytestmark = pytest.mark.skipif(not GB, reason="RESTORE_GB is not set")

# The history has the times of the monotonic clock; a backup has those of the wall clock.
WALL_NANOS = time.time_ns() - time.monotonic_ns()
MILLISECOND = 1_000_000


def ballast(number):
    return {"key": f"b{number:08}", "value": base64.b64encode(random.Random(number).randbytes(VALUE_BYTES * 3 // 4)).decode()}


def start(cluster, command, **pipes):
    return subprocess.Popen(["bash", "-c", f"exec {command}"], env=cluster.env, text=True, **pipes)


def load(cluster, numbers):
    with start(cluster, "kv load - --keyspace ballast --timeout 5m", stdin=subprocess.PIPE, stderr=subprocess.DEVNULL) as loader:
        loader.stdin.writelines(json.dumps(ballast(number)) + "\n" for number in numbers)
    assert loader.returncode == 0


def export(cluster, keyspace):
    with start(cluster, f"kv export --keyspace {keyspace}", stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as exporter:
        # The export writes a value that looks like a number as a number.
        yield from (json.loads(line, parse_int=str, parse_float=str) for line in exporter.stdout)
    assert exporter.returncode == 0


def timed(what, action):
    began = time.monotonic_ns()
    result = action()
    ended = time.monotonic_ns()
    print(f"{what}: {(ended - began) / 1e9:.0f} s", result or "", flush=True)
    return began, ended, result


def read_history(path):
    """Returns the writes of each key that may have been applied, and the end times of all operations."""
    writes, ends = defaultdict(list), []
    with path.open() as lines:
        for operation in (json.loads(line) for line in lines if line.endswith("\n")):
            ends.append(operation["end"])
            versions = operation.get("ok", {}).get("versions")
            for i, part in enumerate(operation.get("batch", [operation])):
                key = part.get("put", part.get("delete"))
                if key and "fail" not in operation and not key.startswith("ttl/"):
                    writes[key].append((part.get("value"), operation["start"], operation["end"], versions and versions[i]))
    return writes, ends


def wrong_keys(state, writes, moment):
    """A key must have the last write that was answered before the moment, or one that was running then."""
    wrong = []
    for key in writes.keys() | {key for key in state if not key.startswith(("ttl/", "verbs/"))}:
        newest = max((version for _, _, end, version in writes[key] if version and end < moment), default=0)
        allowed = {value for value, begin, _, version in writes[key] if begin < moment + MILLISECOND and (version or newest) >= newest}
        if state.get(key) not in allowed and (key in state or newest):
            wrong.append(key)
    return wrong


def history_nanos(timestamp: str) -> int:
    return round(datetime.fromisoformat(timestamp).timestamp() * 1_000) * MILLISECOND - WALL_NANOS


def up(cluster, directory, nodes):
    cluster.run(f"kv local up --detach --base-port {cluster.port} --data {directory}/data --nodes {nodes}")


@pytest.fixture
def loaded(tmp_path):
    """Three nodes with the ballast, the process of `kv verify` that loads them, and its history."""
    cluster = Cluster(tmp_path)
    cluster.env["RINGHOLD_BACKUP_KEY"] = "k" * 32
    history = tmp_path / "verify/history.jsonl"
    with ExitStack() as cleanup:
        cleanup.callback(shutil.rmtree, tmp_path)
        cleanup.callback(cluster.attempt, f"kv local down --data {tmp_path}/data")
        cluster.run("kv verify --help")  # builds it now, not under the running nodes
        up(cluster, tmp_path, 3)
        cluster.run('kv keyspace create ballast && kv load "${DATA:-/dev/null}"')
        timed(f"loading {GB} GB", lambda: load(cluster, range(BALLAST_KEYS)))
        verify = start(cluster, f"kv verify --endpoints 127.0.0.1:{cluster.port} --minutes 600 --clients 64 --out {history.parent}", stderr=subprocess.DEVNULL)
        cleanup.callback(verify.kill)
        until(history.exists)
        yield cluster, verify, history


def test_a_destroyed_cluster_comes_back(loaded, tmp_path):
    cluster, verify, history = loaded
    repository = tmp_path / "backups"
    keys = BALLAST_KEYS + BALLAST_KEYS // 100

    def run(verb):
        return json.loads(cluster.run(f"kv backup {verb} {repository} --json --timeout 5m"))

    def window():
        return timed("load alone", lambda: time.sleep(WINDOW_SECONDS))

    records = list(export(cluster, "default"))
    with ExitStack() as following:
        window()
        # `create` begins at once, so `follow` leaves the first backup to it.
        following.callback(start(cluster, f"kv backup follow {repository}", stdout=subprocess.DEVNULL).kill)
        full, after = timed("full backup", lambda: run(f"create {RATE}")), window()
        load(cluster, range(BALLAST_KEYS, keys))
        incremental = timed("incremental backup", lambda: run(f"create {RATE}"))
        window()
    # So that the history has all operations that began before the end of the log.
    size = history.stat().st_size
    until(lambda: history.stat().st_size > size + 3_000_000)
    for node in range(3):
        cluster.run(f"kv local stop {node} --kill")
    verify.kill()
    cluster.attempt(f"kv local down --data {tmp_path}/data")
    shutil.rmtree(tmp_path / "data")

    writes, _ = read_history(history)

    up(cluster, tmp_path, 4)
    _, _, restored = timed("restore", lambda: run("restore"))
    assert list(export(cluster, "default")) == records
    assert all(entry == ballast(number) for number, entry in zip(range(keys), export(cluster, "ballast"), strict=True))
    [keyspace] = [word for word in cluster.run("kv keyspace list").split() if word.startswith("verify-") and not word.endswith("-txn")]

    def state(name):
        return {entry["key"]: entry["value"] for entry in export(cluster, name)}

    assert wrong_keys(state(keyspace), writes, history_nanos(restored["at"])) == []
    # Nothing can be restored from before the first backup has its snapshot, which in a small one is late.
    earliest = history_nanos(full[2]["taken_at"])
    for number, (began, ended, _) in enumerate((full, after, incremental)):
        wall_ms = ((max(began, earliest) + ended) // 2 + WALL_NANOS) // MILLISECOND
        moment = wall_ms * MILLISECOND - WALL_NANOS
        to = datetime.fromtimestamp(wall_ms / 1_000, timezone.utc).isoformat().replace("+00:00", "Z")
        timed("restore of one keyspace", lambda: run(f"restore --to {to} --keyspace {keyspace} --into then-{number}"))
        then = state(f"then-{number}")
        assert wrong_keys(then, writes, moment) == []
        print(f"{len(then)} keys are as they were at {to}")
        assert wrong_keys(then, writes, moment + 1_000 * MILLISECOND), "the check must notice a second"


def test_throughput_during_backups(loaded, tmp_path):
    """Prints figures, and asserts none. Full backups alternate with pauses, because the speed of the load drifts."""
    cluster, _, history = loaded
    time.sleep(WARM_UP_SECONDS)
    windows = [timed("load alone", lambda: time.sleep(PAUSE_SECONDS))]
    for number in range(BACKUPS):
        windows.append(timed("backup", lambda: cluster.run(f"kv backup create {tmp_path}/backups-{number} {RATE} --timeout 5m").strip()))
        windows.append(timed("load alone", lambda: time.sleep(PAUSE_SECONDS)))
    size = history.stat().st_size
    until(lambda: history.stat().st_size > size + 1_000_000)
    _, ends = read_history(history)
    rates = [sum(began < end < ended for end in ends) * 1e9 / (ended - began) for began, ended, _ in windows]
    for before, during, after in zip(rates[::2], rates[1::2], rates[2::2]):
        print(f"{before:.0f}, {during:.0f} during the backup, {after:.0f} operations/s: {200 * during / (before + after):.0f} %")
    print(f"all backups together: {100 * statistics.mean(rates[1::2]) / statistics.mean(rates[::2]):.0f} %")
