"""The files of clients/cases."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster import Cluster
from drivers import Driver, connect
from processes import ROOT


@pytest.fixture(scope="module")
def driver(client: str, cluster: Cluster) -> Iterator[Driver]:
    with connect(client, cluster.endpoints()) as driver:
        yield driver


@pytest.mark.parametrize("file", sorted(ROOT.glob("clients/cases/*.txt")), ids=lambda file: file.stem)
def test_case(driver: Driver, file: Path) -> None:
    driver.begin()
    driver.check(*file.read_text(encoding="utf-8-sig").splitlines())
