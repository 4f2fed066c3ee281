"""Linters, the clients' own tests, and the text of the examples."""

import sys
from concurrent.futures import Future

import pytest

from cluster import KV
from linters import LINTERS
from processes import ROOT, run
from session_store import LANGUAGES, page, source


@pytest.mark.parametrize("linter", LINTERS)
def test_linter(linter: str, findings: dict[str, Future[str]]) -> None:
    assert findings[linter].result() == ""


def test_python_rules() -> None:
    run(sys.executable, "-m", "pytest", "-p", "no:cacheprovider", cwd=ROOT / "clients/python", variables={"KV": KV})


@pytest.mark.parametrize("directory", ["clients/go", "examples/go"])
def test_go_rules(directory: str) -> None:
    run("go", "test", "-vet=off", "./...", cwd=ROOT / directory)


@pytest.mark.parametrize("language", LANGUAGES)
def test_session_store_is_short_and_on_its_page(language: str) -> None:
    text = source(language).read_text(encoding="utf-8")
    assert len(text.splitlines()) <= 25
    assert f"```{language}\n{text}```\n" in page(language)
