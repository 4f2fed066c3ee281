"""The endpoint of a running client comes to lead to another cluster."""

from collections.abc import Iterator

import pytest

from cluster import Cluster, Kv, free_base_port
from drivers import connect
from proxy import Proxy


@pytest.fixture(scope="module")
def other(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    directory, port = tmp_path_factory.mktemp("other"), free_base_port()
    kv = Kv(XDG_STATE_HOME=directory, JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1")
    try:
        kv(f"local up --nodes 1 --detach --base-port {port} --data", directory / "data")
        yield f"127.0.0.1:{port}"
    finally:
        kv("local stop --kill 0 --data", directory / "data")


def test_client_drops_what_it_held(client: str, cluster: Cluster, other: str) -> None:
    proxy = Proxy(cluster)
    with proxy.running(), connect(client, proxy.address) as driver:
        # The fence works as long as the cluster is the same.
        driver.check("lock {a} 3600000 -> $token", "put {a}1 old fence -> $version", "watch -> ok")
        proxy.lead_to(other)
        driver.check(
            "put {a}1 new if-version=$version -> error refused WRONG_CLUSTER",
            "get {a}1 -> none",
            "put {a}1 new fence -> error refused WRONG_CLUSTER",
            "next -> error refused WRONG_CLUSTER",
            "put {a}1 new -> *",
            "scan -> [{a}1=new]",
        )
        driver.check("held -> false")
