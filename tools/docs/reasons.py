"""The page of errors has a row for every reason in the code, and for no other."""

import re
from collections.abc import Iterator

from checkout import Files, main_sources

PAGE = "docs/reference/errors.md"
MODULES = ("kv-server", "lib/kv-sql", "kv-client", "lib/kv-backup", "lib/kv-tooling", "kv-cli")

# Reasons are plain strings. One with an underscore counts wherever it stands, so that a new way to make errors cannot hide it.
SEVERAL_WORDS = re.compile(r'"([A-Z][A-Z0-9]*(?:_[A-Z0-9]+)+)"')
NO_REASON = re.compile(r"(RINGHOLD|AWS|XDG|JAVA|JDK|QUARKUS|CURRENT)_\w+|KV_AOT|PER_SHARD|EXPIRES_AT|\w+_EVENT_LOOP_GROUP")
# Most single words are labels and keywords. One counts as the first string in a call that makes an error, or as a constant of its name.
ONE_WORD = re.compile(r'\b(?:error|invalid|\w*[rR]efused|KvException|own|report|say)\((?:[^"()]|\([^"()]*\))*"([A-Z]{2,})"')
CONSTANT = re.compile(r'\bString ([A-Z]+) = "\1"')
# The names of these constants go to the client as they are.
ENUMS = re.compile(r"(?:class SqlException|record Refusal)\b.*?enum Reason \{(.*?)\}", re.DOTALL)
# This one is told as NOT_APPLIED.
RENAMED = "DEADLINE"


def problems(files: Files) -> Iterator[str]:
    given = {reason: path for path, source in main_sources(files, *MODULES).items() for reason in in_source(source)}
    listed = in_page(files[PAGE])
    for reason in sorted(given.keys() - listed):
        yield f"{given[reason]}: {reason} has no row in {PAGE}. If it is no error reason, add it to NO_REASON in tools/docs/reasons.py"
    for reason in sorted(listed - given.keys()):
        yield f"{PAGE}: {reason} is not a reason in the code"


def in_source(source: str) -> Iterator[str]:
    for pattern in (SEVERAL_WORDS, ONE_WORD, CONSTANT):
        yield from (word for word in pattern.findall(source) if not NO_REASON.fullmatch(word))
    for constants in ENUMS.findall(source):
        yield from (word for word in re.findall(r"\w+", constants) if word != RENAMED)


def in_page(page: str) -> set[str]:
    tables = re.findall(r"(?m)^\| reason \|.*\n((?:\|.*\n)+)", page)
    return {reason for rows in tables for reason in re.findall(r"(?m)^\| `(\w+)` \|", rows)}
