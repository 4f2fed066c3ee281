"""Runs the programs of docs/use/recipes.md on several shards, with several callers at once."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from runpy import run_path
from types import SimpleNamespace

import pytest
import ringhold

from cluster import Cluster
from processes import ROOT

CALLERS = 6


@pytest.fixture(scope="module")
def connection(cluster: Cluster) -> Iterator[ringhold.Client]:
    with ringhold.connect(cluster.endpoints()) as client:
        yield client


def load(name: str, client: ringhold.Client, prefix: str) -> tuple[SimpleNamespace, ringhold.Store[str]]:
    recipe = SimpleNamespace(**run_path(f"{ROOT}/examples/recipes/{name}.py"))
    return recipe, client.keyspace("default").prefix(prefix).strings()


def at_once(call: Callable[[str], object]) -> list[object]:
    with ThreadPoolExecutor(CALLERS) as pool:
        return list(pool.map(call, map(str, range(CALLERS))))


def test_the_job_of_a_dead_worker_is_done_by_another(connection: ringhold.Client) -> None:
    recipe, queue = load("job_queue", connection, "queue/")
    at_once(lambda job: recipe.add(queue, job))
    with pytest.raises(ZeroDivisionError):
        recipe.work_off(queue, lambda _: 1 / 0, seconds_per_job=1)
    done: list[str] = []
    at_once(lambda _: recipe.work_off(queue, done.append, seconds_per_job=600))
    assert sorted(map(int, done)) == list(range(CALLERS))


def test_the_limiter_allows_exactly_its_limit(connection: ringhold.Client) -> None:
    recipe, counters = load("rate_limiter", connection, "limits/")
    assert at_once(lambda _: recipe.allows(counters, "ada", 2, 600)).count(True) == 2
    assert counters.ttl("ada")


def test_one_user_gets_an_address(connection: ringhold.Client) -> None:
    recipe, store = load("unique_index", connection, "people/")
    won = at_once(lambda user: recipe.set_email(connection, store, user, "a@example.com"))
    winner = recipe.find(store, "a@example.com")
    assert won == [str(user) == winner for user in range(CALLERS)]
    assert recipe.set_email(connection, store, winner, "b@example.com")
    assert list(store.keys("by-email/")) == ["by-email/b@example.com"]


def test_pages_have_each_post_once_from_the_newest(connection: ringhold.Client) -> None:
    recipe, posts = load("newest_first", connection, "{forum}/")
    at_once(lambda text: recipe.post(connection, posts, text))
    first = recipe.page(posts, 4)
    recipe.post(connection, posts, "later")
    both = first + recipe.page(posts, 4, first[-1].key)
    assert [int(entry.key) for entry in both] == list(range(CALLERS, 0, -1))
