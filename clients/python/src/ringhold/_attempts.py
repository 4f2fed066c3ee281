"""Decides after each failed attempt of a call: try again, or end with which error."""

import random
from collections.abc import Iterator
from enum import Enum, auto

from ._errors import ConditionFailed, Fenced, Indeterminate, Refused, Unavailable
from ._failure import Failure, Verdict

# These come from the shard, which has looked for earlier attempts. Whoever refuses before that has not.
JUDGED = {"CONDITION_FAILED", "FENCED", "TOO_MANY_LEASES", "NOT_A_NUMBER", "OVERFLOW", "NO_SUCH_KEY", "LEASED"}
REFUSALS = {"CONDITION_FAILED": ConditionFailed, "FENCED": Fenced}
# An attempt with less time would only turn a clear failure into a doubt.
SHORTEST_SECONDS = 0.05


class Effect(Enum):
    NONE = auto()
    ONCE = auto()  # the request has an identity
    EACH_TIME = auto()


def pauses() -> Iterator[float]:
    """Partly random, so that clients that failed together do not come back together."""
    most = 0.01
    while True:
        yield random.uniform(most / 2, most)
        most = min(2 * most, 0.5)


class Attempts:
    def __init__(self, effect: Effect, usual: float) -> None:
        self._effect = effect
        self._usual = usual
        self._pauses = pauses()
        self._doubt: Failure | None = None
        self._timed_out = False
        self._last_cause = ""

    def patience(self, left: float) -> float:
        """After a timeout a slow cluster gets more time. The node may be dead instead, so a usual attempt is kept."""
        if self._timed_out and left > 2 * self._usual:
            return min(left - self._usual, 3 * self._usual)
        return min(left, self._usual)

    def pause_after(self, failure: Failure, left: float) -> float:
        """Raises the error of the call if no further attempt follows."""
        if failure.verdict is Verdict.REFUSED:
            is_open = self._doubt and failure.reason not in JUDGED
            kind = Indeterminate if is_open else REFUSALS.get(failure.reason, Refused)
            raise kind(failure.reason, failure.message, failure.metadata) from None
        if failure.verdict is Verdict.IN_DOUBT and self._effect is not Effect.NONE:
            self._doubt = failure
        self._timed_out |= failure.reason == "TIMEOUT"
        if not failure.is_timeout():
            self._last_cause = failure.message
        pause = max(next(self._pauses), failure.retry_after * random.uniform(1, 1.25))
        could_double = self._doubt and self._effect is Effect.EACH_TIME
        if not could_double and failure.verdict is not Verdict.UNABLE and pause + SHORTEST_SECONDS < left:
            return pause
        if self._doubt:
            raise Indeterminate(self._doubt.reason, self._doubt.message, self._doubt.metadata) from None
        # The last attempt gets only the rest of the deadline, so it can time out before it meets the real cause again.
        before = f"; before that: {self._last_cause}" if failure.is_timeout() and self._last_cause else ""
        raise Unavailable(failure.reason, failure.message + before, failure.metadata) from None
