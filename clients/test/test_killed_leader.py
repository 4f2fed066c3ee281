"""A shard is split and moved. Then its leader is killed, while all drivers and all session stores write to it."""

import signal
import time
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import ExitStack
from dataclasses import dataclass
from threading import Event

import pytest

from cluster import ADDED_NODE, Cluster
from counters import KEYS, Counters, counting
from drivers import Driver, connect
from processes import until
from session_store import LANGUAGES, VISITS, SessionStore

COUNTER = "session/visits"
TAG = f"{{{COUNTER}}}"
LOCK_SECONDS = 15
# `kv verify` takes the Java client through splits and moves.
COUNTING_CLIENTS = ("go", "python", "asyncio")


@dataclass(frozen=True)
class Outcome:
    drivers: dict[str, Driver]
    sums: dict[str, Future[list[str]]]
    visits_at_kill: int


@pytest.fixture(scope="module")
def stores(chosen: list[str], tmp_path_factory: pytest.TempPathFactory) -> dict[str, SessionStore]:
    stores = {name: SessionStore(name, tmp_path_factory.mktemp(name)) for name in LANGUAGES if name in chosen}
    with ThreadPoolExecutor() as pool:
        list(pool.map(SessionStore.install, stores.values()))
    return stores


@pytest.fixture(scope="module")
def counters(cluster: Cluster, chosen: list[str]) -> Iterator[dict[str, Counters]]:
    """These clients have counted through a split and a move."""
    with ExitStack() as stack:
        clients = [client for client in chosen if client in COUNTING_CLIENTS]
        counters = {client: Counters(stack.enter_context(connect(client, cluster.endpoints()))) for client in clients}
        cluster.add_node()
        shard = cluster.where(COUNTER)["shard"]
        with counting(counters.values()):
            cluster.split(shard)
            cluster.move_leader(COUNTER)
        assert f"node-{ADDED_NODE}" in cluster.where(COUNTER)["replicas"], "the shard was not moved"
        yield counters


def begin_new_calls(paused: list[SessionStore], cluster: Cluster) -> None:
    """A deadline runs on while its program is paused, so each program runs until it has finished a call."""
    for store in paused:
        # Each program can have one increment on its way already.
        wanted = cluster.number(COUNTER) + len(LANGUAGES) + 1
        store.send(signal.SIGCONT)
        while cluster.number(COUNTER) < wanted and store.process.poll() is None:
            time.sleep(0.005)
        store.send(signal.SIGSTOP)


def pause_once_counting(store: SessionStore, paused: list[SessionStore], cluster: Cluster) -> None:
    """Otherwise one program could be done before the next one is compiled."""

    def counts() -> bool:
        # Each paused program can have one increment on its way.
        theirs = cluster.number(COUNTER) + len(paused)
        end = time.monotonic() + 2
        while time.monotonic() < end:
            if cluster.number(COUNTER) > theirs or store.process.poll() is not None:
                return True
            time.sleep(0.02)
        store.send(signal.SIGSTOP)
        begin_new_calls(paused, cluster)
        store.send(signal.SIGCONT)
        return False

    until(counts, f"the session store in {store.language} counts")
    store.send(signal.SIGSTOP)
    paused.append(store)
    begin_new_calls(paused, cluster)


def count(driver: Driver, killed: Event) -> list[str]:
    sums = []
    while not killed.is_set():
        sums.append(driver.ask(f"increment {TAG}n 1"))
    return sums + [driver.ask(f"increment {TAG}n 1") for _ in range(50)]


@pytest.fixture(scope="module")
def outcome(
    cluster: Cluster, chosen: list[str], stores: dict[str, SessionStore], counters: dict[str, Counters]
) -> Iterator[Outcome]:
    with ExitStack() as connections:
        first = cluster.leader(COUNTER)
        endpoints = cluster.endpoints(first)
        # With only this endpoint, a client's watch loses its connection too.
        drivers = {client: connections.enter_context(connect(client, cluster.addresses[first])) for client in chosen}
        for driver in drivers.values():
            driver.check(f"lock {TAG}lock {LOCK_SECONDS * 1000} -> $token", "watch -> ok")
            driver.check(f"increment {TAG}n 0 -> 0", f"next -> put {TAG}n 0")
        with ThreadPoolExecutor(len(drivers) + 1) as pool, ExitStack() as programs:
            paused: list[SessionStore] = []
            for store in stores.values():
                programs.enter_context(store.running(endpoints))
                pause_once_counting(store, paused, cluster)
            killed = Event()
            programs.callback(killed.set)
            sums = {client: pool.submit(count, driver, killed) for client, driver in drivers.items()}
            # On a busy machine, `kv` takes longer to start than a paused call may last.
            leader = pool.submit(cluster.leader, COUNTER)
            while wait([leader], timeout=2).not_done:
                begin_new_calls(paused, cluster)
            with counting(counters.values()):
                begin_new_calls(paused, cluster)
                for store in paused:
                    store.send(signal.SIGCONT)
                time.sleep(0.05)
                visits_at_kill = cluster.number(COUNTER)
                cluster.kill(leader.result())
                killed.set()
            # Only a lock that was renewed after the kill outlasts this.
            time.sleep(LOCK_SECONDS)
        yield Outcome(drivers, sums, visits_at_kill)


def test_each_write_is_applied_once(client: str, outcome: Outcome) -> None:
    sums = outcome.sums[client].result()
    assert sums == [str(n + 1) for n in range(len(sums))]
    outcome.drivers[client].check(f"get {TAG}n -> {len(sums)}")


@pytest.mark.usefixtures("outcome")
@pytest.mark.parametrize("name", COUNTING_CLIENTS)
def test_concurrent_writes_count_once_through_split_move_and_kill(name: str, counters: dict[str, Counters]) -> None:
    own = counters[name]
    own.increment()
    assert own.wrong_rounds() == {}
    own.driver.check(f"increment {KEYS[0]} 1 -> *")
    own.increment()
    assert own.wrong_rounds(), "the control, a write that is applied twice, must be caught"


def test_watch_has_no_gap_and_no_repeat(client: str, outcome: Outcome) -> None:
    changes = (f"next -> put {TAG}n {n + 1}" for n in range(len(outcome.sums[client].result())))
    outcome.drivers[client].check(f"put {TAG}end x -> $end", *changes, f"next -> put {TAG}end x")


def test_lock_is_kept(client: str, outcome: Outcome) -> None:
    outcome.drivers[client].check("held -> true", f"put {TAG}fenced x fence -> $version", "unlock -> ok")


@pytest.mark.parametrize("language", LANGUAGES)
def test_session_store_counts_exactly(
    language: str, stores: dict[str, SessionStore], outcome: Outcome, cluster: Cluster
) -> None:
    assert stores[language].process.returncode == 0, stores[language].log.read_text()
    assert 0 < outcome.visits_at_kill < VISITS, "the kill may have missed a program"
    assert cluster.number(COUNTER) == VISITS * len(stores)
