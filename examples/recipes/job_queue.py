"""A job queue that survives dead workers. Each job is done at least once."""

import random
import time
import uuid
from collections.abc import Callable

import ringhold


def add(queue: ringhold.Store[str], job: str) -> None:
    queue.put(f"jobs/{time.time_ns()}-{uuid.uuid4().hex}", job)


def work_off(queue: ringhold.Store[str], do: Callable[[str], object], seconds_per_job: float = 30) -> None:
    """Returns when the queue is empty."""
    while oldest := list(queue.keys("jobs/", limit=100)):
        # Workers that all began with the oldest job would only get in each other's way.
        chosen = random.sample(oldest, min(10, len(oldest)))
        done = [try_job(queue, key, do, seconds_per_job) for key in chosen]
        if not any(done):
            time.sleep(0.1)


def try_job(queue: ringhold.Store[str], key: str, do: Callable[[str], object], seconds: float) -> bool:
    try:
        # The claim of a dead worker expires, and then another one takes the job.
        queue.put(f"claims/{key}", "", if_absent=True, ttl=seconds)
    except ringhold.ConditionFailed:
        return False
    if (job := queue.get(key)) is None:
        return False
    do(job)
    return queue.delete(key)
