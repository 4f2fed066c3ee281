import shutil
from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor

import pytest

from cluster import Cluster
from drivers import CLIENTS, build
from linters import LINTERS
from processes import run


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """The killed node stays dead, or a client could pass by waiting for it."""
    items.sort(key=lambda item: item.path.name == "test_killed_leader.py")


@pytest.fixture(scope="module", params=CLIENTS)
def client(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="module")
def chosen(request: pytest.FixtureRequest) -> list[str]:
    """The clients that `-k` has left in this file, built, for fixtures that run them side by side."""
    names = [item.name for item in request.session.items if item.path == request.path]
    clients = [client for client in CLIENTS if any(f"[{client}" in name for name in names)]
    for client in clients:
        build(client)
    return clients


@pytest.fixture(scope="session", autouse=True)
def findings(request: pytest.FixtureRequest) -> Iterator[dict[str, Future[str]]]:
    """The linters begin at once, and use the time in which the other tests wait."""
    tests = {item.name for item in request.session.items}
    pool = ThreadPoolExecutor(1)
    yield {
        name: pool.submit(run, "nice", *command, cwd=directory)
        for name, (directory, command) in LINTERS.items()
        if f"test_linter[{name}]" in tests
    }
    pool.shutdown(cancel_futures=True)


@pytest.fixture(scope="session")
def cluster(tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("cluster"))
    try:
        cluster.start()
        yield cluster
    finally:
        cluster.stop()
    if not request.session.testsfailed:
        shutil.rmtree(cluster.data)
