"""The text of an error says once what has happened to the data."""

import pytest

from ringhold import Error, Indeterminate, Refused, Unavailable


@pytest.mark.parametrize(
    ("kind", "message", "text"),
    [
        (Refused, "no key", "no key (nothing was changed)"),
        (Refused, "no key; nothing was changed", "no key; nothing was changed"),
        (Unavailable, "busy", "busy (nothing was changed; you can repeat the call)"),
        (Unavailable, "busy. Nothing was done", "busy. Nothing was done (you can repeat the call)"),
        (Unavailable, "busy; not applied, try again", "busy; not applied, try again"),
        (Indeterminate, "it may be applied", "it may be applied (read before you repeat it)"),
        (
            Indeterminate,
            "full; nothing was changed",
            "full; that attempt had no effect (the change may have been made; read before you repeat it)",
        ),
    ],
)
def test_the_outcome_is_said_once(kind: type[Error], message: str, text: str) -> None:
    assert str(kind("WHY", message)) == f"WHY: {text}"
