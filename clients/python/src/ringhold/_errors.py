"""What a failed call raises. The class says what the failure means for the data."""

import re
from collections.abc import Mapping
from typing import ClassVar

_UNCHANGED = re.compile(r"nothing was (changed|done|applied|written|deleted)", re.IGNORECASE)
_SAYS_UNCHANGED = _UNCHANGED.pattern + "|not applied"


class Error(Exception):
    """A call has failed. docs/reference/errors.md explains each `reason`."""

    kind: ClassVar[str]
    _meaning: ClassVar[Mapping[str, str]]
    """Each remark that ends the text, with a pattern for the messages that already make it."""

    def __init__(self, reason: str, message: str, metadata: Mapping[str, str] | None = None) -> None:
        super().__init__(reason, message)
        self.reason = reason
        self.message = message
        self.metadata = dict(metadata or {})

    def __str__(self) -> str:
        missing = [remark for remark, said in self._meaning.items() if not re.search(said, self.message, re.IGNORECASE)]
        return f"{self.reason}: {self.message}" + (f" ({'; '.join(missing)})" if missing else "")


class Refused(Error):
    """Not applied, because the request or the stored data does not allow it."""

    kind = "refused"
    _meaning: ClassVar = {"nothing was changed": _SAYS_UNCHANGED}


class ConditionFailed(Refused):
    """`if_absent` or `if_version` does not hold, or somebody else has the lock."""


class Fenced(Refused):
    """The lock of the fence has ended."""


class Unavailable(Error):
    """Not applied, but the same call may succeed later."""

    kind = "unavailable"
    _meaning: ClassVar = {"nothing was changed": _SAYS_UNCHANGED, "you can repeat the call": "try again|retry"}


class Indeterminate(Error):
    """The write may have been applied, or may still be."""

    kind = "indeterminate"
    _meaning: ClassVar = {
        "the change may have been made": "may (still )?(be|have been) (applied|made)|stay changed",
        "read before you repeat it": "read (the keys?|them)",
    }

    def __init__(self, reason: str, message: str, metadata: Mapping[str, str] | None = None) -> None:
        # The message may quote the refusal of one attempt or step, which does not hold for the whole call.
        super().__init__(reason, _UNCHANGED.sub("that attempt had no effect", message), metadata)


def halfway(changed: int, step: Error) -> Indeterminate:
    """The error of the last step may say that nothing was changed, which is false for the whole call."""
    changed += int(step.metadata.get("changed", 0))
    return Indeterminate(
        "PARTIALLY_APPLIED",
        f"the call stopped after at least {changed} keys, which stay changed. Its last step failed: {step.message}",
        {"changed": str(changed), "part_reason": step.reason},
    )
