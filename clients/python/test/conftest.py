from collections.abc import Iterator

import pytest
from clock import Clock
from fake_node import FakeCluster

import ringhold


@pytest.fixture(autouse=True)
def stay_with_the_first_endpoint(monkeypatch: pytest.MonkeyPatch) -> None:
    """Turning to a random endpoint asks for a map at an unknown time, which would use up a scripted fault."""
    monkeypatch.setattr("random.getrandbits", lambda _: 0)


@pytest.fixture
def cluster() -> Iterator[FakeCluster]:
    cluster = FakeCluster()
    yield cluster
    for node in cluster.nodes.values():
        node.stop(None)


@pytest.fixture
def other() -> Iterator[FakeCluster]:
    cluster = FakeCluster("other")
    yield cluster
    for node in cluster.nodes.values():
        node.stop(None)


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Iterator[Clock]:
    clock = Clock()
    monkeypatch.setattr("ringhold._blocking.Threads", lambda: clock)
    yield clock
    for work in clock.spawned:
        work.close()


@pytest.fixture
def client(cluster: FakeCluster, clock: Clock) -> Iterator[ringhold.Client]:
    with ringhold.connect([cluster.start(), cluster.start()]) as client:
        yield client


@pytest.fixture
def store(client: ringhold.Client) -> ringhold.Store[str]:
    return client.keyspace("default").strings()
