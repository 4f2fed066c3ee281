"""Prints the API of the installed Python client, with one line for each thing that a program may rely on."""

import dataclasses
import importlib
import inspect
from collections.abc import Callable, Iterator
from dis import get_instructions
from typing import Any

# Programs call these through `with`, `for` and `next`.
PROTOCOLS = {"__enter__", "__exit__", "__aenter__", "__aexit__", "__iter__", "__next__", "__aiter__", "__anext__"}


def of_client() -> list[str]:
    lines = [f"fixture {name}" for name in dir(importlib.import_module("ringhold.testing")) if "ringhold_" in name]
    for module in map(importlib.import_module, ("ringhold", "ringhold.aio")):
        for name in module.__all__:
            lines += describe(f"{module.__name__}.{name}", getattr(module, name))
    return sorted(set(lines))


def describe(name: str, thing: object) -> Iterator[str]:
    yield name
    if inspect.isclass(thing):
        yield from of_class(name, thing)
    elif inspect.isroutine(thing):
        yield f"{name} is {'async' if inspect.iscoroutinefunction(thing) else 'not async'}"
        yield from of_parameters(name, thing)
    else:
        yield f"{name} is a value"


def of_class(name: str, cls: type[Any]) -> Iterator[str]:
    if issubclass(cls, Exception):
        yield from (f"{name} extends {base.__name__}" for base in cls.__mro__[1:-2])
    # Programs make values and errors themselves. All other objects come from the client.
    if dataclasses.is_dataclass(cls) or issubclass(cls, Exception):
        yield from of_parameters(name, cls.__init__)
    for member in members(cls):
        if member in PROTOCOLS:
            yield f"{name}.{member}"
        elif not member.startswith("_"):
            yield from describe(f"{name}.{member}", getattr(cls, member, None))


def members(cls: type) -> Iterator[str]:
    for base in cls.__mro__:
        if base.__module__.partition(".")[0] == cls.__module__.partition(".")[0]:
            yield from vars(base)
            yield from inspect.get_annotations(base)
            if inspect.isfunction(constructor := vars(base).get("__init__")):
                yield from (step.argval for step in get_instructions(constructor) if step.opname == "STORE_ATTR")


def of_parameters(name: str, function: Callable[..., object]) -> Iterator[str]:
    parameters = [each for each in inspect.signature(function).parameters.values() if each.name != "self"]
    for position, each in enumerate(parameters):
        if each.kind is each.VAR_POSITIONAL:
            yield f"{name} takes any arguments from position {position}"
        elif each.kind is each.VAR_KEYWORD:
            yield f"{name} takes any keywords"
        else:
            if each.kind is not each.KEYWORD_ONLY:
                yield f"{name} takes {each.name} at position {position}"
            if each.kind is not each.POSITIONAL_ONLY:
                yield f"{name} takes {each.name} as a keyword"
            if each.default is each.empty:
                yield f"{name} requires {each.name}"
            elif isinstance(each.default, str | bytes | int | float | None):
                yield f"{name} has the default {each.name}={each.default!r}"


if __name__ == "__main__":
    print("\n".join(of_client()))
