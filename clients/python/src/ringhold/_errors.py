"""What a failed call raises. The class says what the failure means for the data."""

from collections.abc import Mapping
from typing import ClassVar


class Error(Exception):
    """A call has failed. docs/reference/errors.md explains each `reason`."""

    kind: ClassVar[str]
    _meaning: ClassVar[str]

    def __init__(self, reason: str, message: str, metadata: Mapping[str, str] | None = None) -> None:
        super().__init__(reason, message)
        self.reason = reason
        self.message = message
        self.metadata = dict(metadata or {})

    def __str__(self) -> str:
        return f"{self.reason}: {self.message} ({self._meaning})"


class Refused(Error):
    """Not applied, because the request or the stored data does not allow it."""

    kind = "refused"
    _meaning = "nothing was changed"


class ConditionFailed(Refused):
    """`if_absent` or `if_version` does not hold, or somebody else has the lock."""


class Fenced(Refused):
    """The lock of the fence has ended."""


class Unavailable(Error):
    """Not applied, but the same call may succeed later."""

    kind = "unavailable"
    _meaning = "nothing was changed; you can repeat the call"


class Indeterminate(Error):
    """The write may have been applied, or may still be."""

    kind = "indeterminate"
    _meaning = "the change may have been made; read before you repeat it"


def halfway(changed: int, step: Error) -> Indeterminate:
    """The error of the last step may say that nothing was changed, which is false for the whole call."""
    changed += int(step.metadata.get("changed", 0))
    return Indeterminate(
        "PARTIALLY_APPLIED",
        f"the call stopped after at least {changed} keys, which stay changed. Its last step failed: {step.message}",
        {"changed": str(changed), "part_reason": step.reason},
    )
