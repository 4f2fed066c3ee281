import shutil
from collections.abc import Iterator

import pytest
from cluster import Cluster
from drivers import CLIENTS


@pytest.fixture(scope="module", params=CLIENTS)
def client(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="session")
def cluster(tmp_path_factory: pytest.TempPathFactory, request: pytest.FixtureRequest) -> Iterator[Cluster]:
    cluster = Cluster(tmp_path_factory.mktemp("cluster"))
    try:
        cluster.start()
        yield cluster
    finally:
        cluster.local("stop --kill 0 1 2")
    if not request.session.testsfailed:
        shutil.rmtree(cluster.data)
