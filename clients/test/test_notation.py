"""A runner that accepted wrong answers would let every client pass."""

import pytest

from notation import Notation


@pytest.mark.parametrize(
    ("expected", "right", "wrong"),
    [
        ("one", "one", "one!"),
        ("[a]", "[a]", "a"),
        ("$version", "10", "0"),
        ("a * c", "a b c", "a b b c"),
        ("[$own/<1..3>=v]", "[k/1=v k/2=v k/3=v]", "[k/1=v k/2=v]"),
    ],
)
def test_only_the_right_answer_matches(expected: str, right: str, wrong: str) -> None:
    assert Notation("k").matches(expected, right)
    assert not Notation("k").matches(expected, wrong)


def test_a_name_keeps_its_number() -> None:
    notation = Notation("k")
    assert notation.matches("$first", "7")
    assert not notation.matches("$first", "8")
    assert notation.expand("if-version=$first") == "if-version=7"
