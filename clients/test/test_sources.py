"""Linters, the clients' own tests, and the text of the examples."""

import sys

import pytest

from cluster import KV
from processes import ROOT, run
from session_store import LANGUAGES, page, source


@pytest.mark.parametrize("directory", ["clients/python", "clients/test", "examples/python"])
@pytest.mark.parametrize("linter", ["ruff check", "ruff format --check", "mypy --strict"])
def test_python_linter(linter: str, directory: str) -> None:
    cache = ROOT / "target/clients-linters"
    run(sys.executable, "-m", *linter.split(), "--cache-dir", cache, ".", cwd=ROOT / directory)


def test_python_rules() -> None:
    run(sys.executable, "-m", "pytest", "-p", "no:cacheprovider", cwd=ROOT / "clients/python", variables={"KV": KV})


@pytest.mark.parametrize("directory", ["clients/go", "examples/go"])
def test_go_format_vet_and_rules(directory: str) -> None:
    assert run("gofmt", "-d", directory) == ""
    run("go", "vet", "./...", cwd=ROOT / directory)
    run("go", "test", "-vet=off", "./...", cwd=ROOT / directory)


@pytest.mark.parametrize("language", LANGUAGES)
def test_session_store_is_short_and_on_its_page(language: str) -> None:
    text = source(language).read_text(encoding="utf-8")
    assert len(text.splitlines()) <= 25
    assert f"```{language}\n{text}```\n" in page(language)
