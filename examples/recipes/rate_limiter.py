"""Allows each user so many requests in a window that begins with the first one."""

import ringhold


def allows(counters: ringhold.Store[str], user: str, limit: int, window_seconds: float) -> bool:
    # Only the increment that creates the counter gives it a time to live.
    return counters.increment(user, ttl=window_seconds) <= limit
