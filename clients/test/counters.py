"""Concurrent increments of keys in all shards, so that a client routes them and shares calls."""

from collections.abc import Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from threading import Event

from drivers import Driver

# The tags give the keys the same shards in every run.
KEYS = [f"{{{number}}}" for number in range(16)]


class Counters:
    def __init__(self, driver: Driver) -> None:
        self.driver = driver
        self.rounds: list[str] = []

    def increment(self) -> None:
        self.rounds.append(self.driver.ask(f"increment-each {' '.join(KEYS)}"))

    def increment_until(self, end: Event) -> None:
        # The pause leaves processor time for `kv` and for the move.
        while not end.wait(0.05):
            self.increment()
        self.increment()

    def wrong_rounds(self) -> dict[int, str]:
        """If each write is applied once, all sums of the round N are N."""
        return {n: sums for n, sums in enumerate(self.rounds, 1) if sums.strip("[]").split() != [str(n)] * len(KEYS)}


@contextmanager
def counting(all_counters: Iterable[Counters]) -> Iterator[None]:
    """Each client counts before the block, all through it, and after it."""
    end = Event()
    with ThreadPoolExecutor() as pool:
        runs = []
        try:
            for counters in all_counters:
                counters.increment()
                runs.append(pool.submit(counters.increment_until, end))
            yield
        finally:
            end.set()
        for run in runs:
            run.result()
