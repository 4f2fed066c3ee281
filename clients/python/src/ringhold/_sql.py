"""Runs an SQL statement, call after call, to its end."""

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Any

from ._calls import Calls
from ._errors import Error, halfway
from ._values import text
from .v1 import kv_pb2 as wire

type Parameter = bool | int | float | Decimal | str | bytes | list[Any] | dict[str, Any] | None
ONLY_READS = re.compile(r"\s*(select|explain)\b", re.IGNORECASE)
QUOTED = re.compile(r"""'[^']*'|"[^"]*"|--[^\n]*|/\*.*?\*/""", re.DOTALL)
TAKES_NO_ARRAY = re.compile(
    r"(?<![\w.])(key\s*([=<>!]+|in\s*\()|like|limit)\s*\?|\?\s*[=<>!]+\s*key(?![\w.])", re.IGNORECASE
)
UNPACK = "a list is one JSON array, so unpack a list of parameters, as in sql(statement, *parameters)"


@dataclass(frozen=True)
class SqlResult:
    """`notices` name likely mistakes, such as a column that no row has."""

    columns: list[str]
    rows: list[tuple[Any, ...]]
    changed: int
    notices: list[str]


async def run(calls: Calls, statement: str, parameters: Sequence[Parameter], snapshot: bool | None) -> SqlResult:
    text("the statement", statement)
    # Other database drivers take their parameters in one list, so this is a likely mistake.
    is_one_list = len(parameters) == 1 and isinstance(parameters[0], list)
    if is_one_list and not takes_one_array(statement):
        raise TypeError(f"nothing was sent: {UNPACK}")
    request = wire.SqlRequest(statement=statement, parameters=map(encode, parameters))
    request.snapshot, request.no_snapshot = snapshot is True, snapshot is False
    calls = replace(calls, attempt_timeout=calls.timeout * 3 / 4)  # a node works on one call for about 2 s
    calls = calls.together()
    send = calls.read if ONLY_READS.match(statement) else calls.write_without_identity
    rows: list[tuple[Any, ...]] = []
    changed = 0
    while True:
        try:
            page = await send("Sql", request, wire.SqlResponse)
        except Error as error:
            if changed:
                raise halfway(changed, error) from error
            raise
        rows += (tuple(map(decode, row.values)) for row in page.rows)
        changed += page.changed
        if not page.cursor:
            own = [f"no row matched: {UNPACK}"] if is_one_list and not rows and not changed else []
            return SqlResult(list(page.columns), rows, changed, [*page.notices, *own])
        request.cursor = page.cursor


def takes_one_array(statement: str) -> bool:
    code = QUOTED.sub("''", statement)
    return code.count("?") == 1 and not TAKES_NO_ARRAY.search(code)


def encode(parameter: Parameter) -> wire.SqlValue:
    match parameter:
        case None:
            return wire.SqlValue()
        case bool():
            return wire.SqlValue(flag=parameter)
        case int() | float() | Decimal():
            return wire.SqlValue(decimal=str(parameter))
        case str():
            return wire.SqlValue(text=parameter)
        case bytes():
            return wire.SqlValue(binary=parameter)
        case list() | dict():
            return wire.SqlValue(json=json.dumps(parameter, allow_nan=False))
    raise TypeError(
        f"nothing was sent: a {type(parameter).__name__} is no SQL parameter; "
        "give one argument for each ?: None, a bool, a number, str, bytes, a list or a dict"
    )


def decode(value: wire.SqlValue) -> object:
    match kind := value.WhichOneof("kind"):
        case "real":
            return Decimal(value.decimal or str(value.real))
        case "json":
            return json.loads(value.json)
        case _:
            return getattr(value, kind) if kind else None
