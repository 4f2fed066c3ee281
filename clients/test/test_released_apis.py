"""Go and Python programs that were written against a released commit keep working: docs/reference/compatibility.md."""

from pathlib import Path

import pytest

import python_api
from processes import ROOT, run

# The first two releases had neither client.
RELEASES = sorted({path.parent.name for path in ROOT.glob("testing/compatibility/*/api")} - {"70cc97b6", "282af6ef"})


def breaks(released: list[str], today: list[str]) -> list[str]:
    """No line may go. A line `X requires Y` is the other way round: it must not come if X was released."""
    gone = [f"gone: {line}" for line in released if " requires " not in line and line not in today]
    return gone + [f"new: {line}" for line in today if line not in released and line.split(" requires ")[0] in released]


def go_lines(directory: Path) -> list[str]:
    return run("go", "run", "./internal/apilines", directory, cwd=ROOT / "clients/go").splitlines()


def test_the_baselines_are_there() -> None:
    assert {"e540eb60", "5de6adce", "1facf278"} <= set(RELEASES)


@pytest.mark.parametrize("release", RELEASES)
@pytest.mark.parametrize("language", ["go", "python"])
def test_nothing_released_is_broken(language: str, release: str) -> None:
    files = ROOT.glob(f"testing/compatibility/{release}/api/{language}*.txt")
    released = [line for file in files for line in file.read_text(encoding="utf-8").splitlines()]
    today = go_lines(ROOT / "clients/go") if language == "go" else python_api.of_client()
    assert breaks(released, today) == [], "put it back, and add what is new beside it"
    assert breaks(released, [line for line in today if "Store" not in line]), "the control must be caught"


GO = """package p
const Fenced = "FENCED"
type Option interface { Apply() }
type Range struct { From string }
type Pair struct { Left, Right int }
type Error struct { Text string; cause error }
type Store[V any] struct {}
func (s Store[V]) Get(key string, more ...int) (V, error)
"""


@pytest.mark.parametrize(
    ("old", "new", "broken"),
    [
        ("Get", "get", True),
        ("key string", "key []byte", True),
        ("...int", "[]int", True),
        ("s Store", "s *Store", True),
        ("V any", "V comparable", True),
        ("From", "Start", True),
        ("cause error", "cause error; more []int", True),
        ("FENCED", "ENDED", True),
        ("Apply()", "Apply(); More()", True),
        ("key string", "name string", False),
        ("From string", "From, To string", True),
        ("From string", "From, to string", True),
        ("Left, Right", "Right, Left", True),
        ("Text string", "Text, More string", False),
    ],
)
def test_the_go_guard_sees_what_breaks(old: str, new: str, broken: bool, tmp_path: Path) -> None:
    def lines(source: str) -> list[str]:
        (tmp_path / "p.go").write_text(source, encoding="utf-8")
        return go_lines(tmp_path)

    assert bool(breaks(lines(GO), lines(GO.replace(old, new)))) == broken


PYTHON = """
class Thing(LookupError):
    def __init__(self, why): self.reason = why
    def __enter__(self): ...
    def put(self, key, value, *, ttl=15): ...
"""


@pytest.mark.parametrize(
    ("old", "new", "broken"),
    [
        ("put", "_put", True),
        ("def put", "async def put", True),
        ("key, value", "value, key", True),
        ("value, *", "*, value", True),
        ("ttl=15", "ttl=5", True),
        ("ttl=15", "ttl=15, fence", True),
        ("why)", "why, more)", True),
        ("reason", "cause", True),
        ("LookupError", "Exception", True),
        ("__enter__", "enter", True),
        ("ttl=15", "fence=None, ttl=15", False),
        ("value,", "value=None,", False),
    ],
)
def test_the_python_guard_sees_what_breaks(old: str, new: str, broken: bool) -> None:
    def lines(source: str) -> list[str]:
        names: dict[str, object] = {"__name__": "example"}
        exec(source, names)  # noqa: S102
        return list(python_api.describe("Thing", names["Thing"]))

    assert bool(breaks(lines(PYTHON), lines(PYTHON.replace(old, new)))) == broken
