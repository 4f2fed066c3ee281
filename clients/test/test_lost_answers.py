"""The node has done what was asked, but the client does not hear of it."""

from collections.abc import Iterator

import pytest

from cluster import Cluster
from drivers import Driver, connect
from proxy import Proxy


@pytest.fixture(scope="module")
def proxy(cluster: Cluster) -> Iterator[Proxy]:
    proxy = Proxy(cluster)
    with proxy.running():
        yield proxy


@pytest.fixture(scope="module")
def connected(client: str, proxy: Proxy) -> Iterator[Driver]:
    with connect(client, proxy.address) as driver:
        yield driver


@pytest.fixture
def driver(connected: Driver, proxy: Proxy) -> Iterator[Driver]:
    proxy.lose()
    connected.begin()
    connected.check("put n 1 -> $first")
    yield connected
    assert proxy.lost, "no answer was lost, so the test shows nothing"


@pytest.mark.parametrize(
    ("method", "write", "read"),
    [
        pytest.param("Edit", "increment n 1 -> 2", "get n -> 2", id="increment"),
        pytest.param("Edit", "update n ! -> 1!", "get n -> 1!", id="update"),
        pytest.param("Put", "put n 2 if-version=$first -> $second", "entry n -> 2 $second stays", id="put"),
        pytest.param("Delete", "delete n -> true", "get n -> none", id="delete"),
        pytest.param("Txn", "transact get:n put:n=2 put:m=3 -> 1 [1]", "scan -> [m=3 n=2]", id="transact"),
        pytest.param("DeleteMany", "delete-many n m -> 1", "get n -> none", id="delete-many"),
    ],
)
def test_write_is_applied_once(driver: Driver, proxy: Proxy, method: str, write: str, read: str) -> None:
    proxy.lose(method)
    driver.check(write, read)


def test_control_retry_with_another_identity_is_applied_twice(driver: Driver, proxy: Proxy) -> None:
    proxy.lose("Edit", new_identity=True)
    driver.check("increment n 1 -> 3")


def test_batch_is_applied_once(driver: Driver, proxy: Proxy) -> None:
    proxy.lose("Batch")
    driver.check("watch -> ok", "batch n=2 -> ok", "delete n -> true", "next -> put n 2", "next -> delete n")


def test_lock_is_acquired_once(driver: Driver, proxy: Proxy) -> None:
    proxy.lose("AcquireLease")
    driver.check("lock {a} 3600000 -> $token", "put {a}1 x fence -> $version", "unlock -> ok")


def test_refused_retry_is_indeterminate(driver: Driver, proxy: Proxy) -> None:
    proxy.lose("Edit", then_refuse=True)
    driver.check("update n ! -> error indeterminate *", "get n -> 1!")


def test_available_write_is_not_repeated(driver: Driver, proxy: Proxy) -> None:
    proxy.lose("Update")
    driver.check("available likes increment $own 1 -> error indeterminate *", "available likes get $own -> [1]")


def test_sql_write_is_not_repeated(driver: Driver, proxy: Proxy) -> None:
    proxy.lose("Sql")
    driver.check("sql $own/n -- DELETE FROM default WHERE key = ? -> error indeterminate *", "get n -> none")


def test_read_is_repeated(driver: Driver, proxy: Proxy) -> None:
    proxy.lose("Get")
    driver.check("get n -> 1")


def test_scan_resumes_after_its_last_page(driver: Driver, proxy: Proxy) -> None:
    proxy.lose("Scan", text="{b}1599")
    driver.check("batch {a}<1000..1599>=v -> ok", "batch {b}<1000..1599>=v -> ok")
    driver.check("keys -> [n {a}<1000..1599> {b}<1000..1599>]")


@pytest.mark.parametrize("lost", ["first", "second"])
def test_watch_resumes_at_the_lost_change(driver: Driver, proxy: Proxy, lost: str) -> None:
    proxy.lose("Watch", text=lost)
    driver.check("watch -> ok")
    for value in ("first", "second", "third"):
        driver.check(f"put n {value} -> *", f"next -> put n {value}")
