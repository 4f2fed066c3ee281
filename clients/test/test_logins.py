"""TLS, certificates, passwords and tokens, all from the variables that a pod gets."""

from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest

from drivers import Driver, connect
from processes import until
from secured import SecuredNode

# First of all, because a client may keep its old token for some seconds.
pytestmark = pytest.mark.usefixtures("renewed")

# Streams need the login too.
EVERY_KIND_OF_CALL = ("watch -> ok", "put a 1 -> $version", "next -> put a 1", "scan -> [a=1]")
Answers = dict[tuple[str, str], Future[str]]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SecuredNode]:
    node = SecuredNode(tmp_path_factory.mktemp("secured"))
    with node.running():
        yield node


@pytest.fixture(scope="module")
def distrustful(node: SecuredNode, chosen: list[str]) -> Iterator[Answers]:
    """Clients may try until their deadline, so these calls run side by side."""
    flaws = {
        "authority": (node.address, node.directory / "other-ca.crt"),
        "name": (f"localhost:{node.port}", node.authority),
    }

    def put(client: str, address: str, authority: Path) -> str:
        with connect(client, address, cacert=authority, user="ada", password=node.password) as driver:
            return driver.ask("put a 1")

    with ThreadPoolExecutor(len(chosen) * len(flaws)) as pool:
        yield {(client, flaw): pool.submit(put, client, *flaws[flaw]) for client in chosen for flaw in flaws}


@pytest.fixture(scope="module")
def renewed(node: SecuredNode, chosen: list[str]) -> Iterator[dict[str, Driver]]:
    """Drivers whose token has changed from that of a reader to that of a writer."""
    file = node.directory / "token"
    file.write_text(f"{node.token('bob')}\n")
    drivers = {}
    with ExitStack() as stack:
        for client in chosen:
            drivers[client] = stack.enter_context(connect(client, node.address, cacert=node.authority, token_file=file))
            drivers[client].check("get a -> none", "delete a -> error refused PERMISSION_DENIED")
        file.write_text(node.token("ada"))
        yield drivers


def test_certificate(client: str, node: SecuredNode) -> None:
    login = {"cert": node.directory / "ada.crt", "cert_key": node.directory / "ada.key"}
    with connect(client, node.address, cacert=node.authority, **login) as driver:
        driver.check(*EVERY_KIND_OF_CALL)


def test_password(client: str, node: SecuredNode) -> None:
    with connect(client, node.address, cacert=node.authority, user="ada", password=node.password) as driver:
        driver.check(*EVERY_KIND_OF_CALL)


def test_password_file_from_windows(client: str, node: SecuredNode, tmp_path: Path) -> None:
    file = tmp_path / "password"
    file.write_text(f"{node.password}\r\n", encoding="utf-8-sig")
    with connect(client, node.address, cacert=node.authority, user="ada", password_file=file) as driver:
        driver.check("put a 1 -> $version")


def test_wrong_password(client: str, node: SecuredNode) -> None:
    with connect(client, node.address, cacert=node.authority, user="ada", password="wrong") as driver:
        driver.check(*(f"{call} -> error refused UNAUTHENTICATED" for call in ("put a 1", "scan", "watch")))


@pytest.mark.usefixtures("distrustful")  # to wait for both at once
def test_token_file_is_read_again(client: str, renewed: dict[str, Driver]) -> None:
    until(lambda: renewed[client].ask("delete a") == "false", "the client sends the new token")
    renewed[client].check(*EVERY_KIND_OF_CALL)


@pytest.mark.parametrize("flaw", ["authority", "name"])
def test_node_with_a_wrong_certificate_gets_no_write(client: str, flaw: str, distrustful: Answers) -> None:
    assert distrustful[client, flaw].result() == "error unavailable UNREACHABLE"
