"""Transactions that contest a key all get their turn."""

from cluster import Cluster
from drivers import Driver, connect


def balances(driver: Driver) -> dict[str, int]:
    pairs = (pair.split("=") for pair in driver.ask("scan").strip("[]").split())
    return {account: int(balance) for account, balance in pairs}


def test_no_payment_fails(client: str, cluster: Cluster) -> None:
    with connect(client, cluster.endpoints()) as driver:
        paid = int(driver.ask("pay 8 500 100 1"))
        assert balances(driver)["0"] == paid
        driver.check("pay 8 500 4 4 -> $paid")
        assert sum(balances(driver).values()) == 0
