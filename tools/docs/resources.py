"""Writes the reference of the Kubernetes resources from the definitions in crds/. With --check it only compares."""

import argparse
import json
import re
import sys
from collections.abc import Iterator
from functools import cache
from typing import Any

import checkout
import yaml
from checkout import Files

PAGE = "docs/reference/resources.md"
INTRODUCTION = """\
<!-- Written by `make crds` from the definitions in crds/; do not change it here. -->

# Kubernetes resources

This page lists every field of the resources that the [operator](../internals/operator.md) reads. You write `spec`, and the operator writes
`status`. `kubectl explain kvcluster.spec` shows the same descriptions. In the name of a field, `[]` stands for each
item of a list. A required field inside an optional one is needed only if you set the outer one.
"""

Schema = dict[str, Any]


def problems(files: Files) -> Iterator[str]:
    if files.get(PAGE) != page(files):
        yield f"{PAGE} is not what `make crds` writes"


def page(files: Files) -> str:
    definitions = [parse(text)["spec"] for path, text in files.items() if re.fullmatch(r"crds/.*\.yml", path)]
    # The cluster comes first, because all other resources refer to one.
    definitions.sort(key=lambda one: (one["names"]["kind"] != "KvCluster", one["names"]["kind"]))
    kinds = [one["names"]["kind"] for one in definitions]
    contents = "".join(f"- [{kind}](#{kind.lower()})\n" for kind in kinds)
    return "\n".join([INTRODUCTION, contents, *(block for one in definitions for block in resource(one))])


@cache
def parse(definition: str) -> Any:
    return yaml.safe_load(definition)


def resource(definition: Schema) -> Iterator[str]:
    names = definition["names"]
    version = next(one for one in definition["versions"] if one["storage"])
    schema = version["schema"]["openAPIV3Schema"]
    called = " or ".join(f"`{name}`" for name in [names["plural"], *names.get("shortNames", [])])
    yield f"## {names['kind']}\n"
    yield f"{description(schema)}\n"
    yield f"Its `apiVersion` is `{definition['group']}/{version['name']}`, and `kubectl` calls it {called}.\n"
    for part in ("spec", "status"):
        yield f"### {names['kind']} {part}\n"
        yield f"{description(schema['properties'][part])}\n"
        yield table(schema["properties"][part], with_defaults=part == "spec")
        if part == "spec" and (listed := "".join(rules(schema))):
            yield f"Kubernetes checks more rules, and refuses a {names['kind']} that breaks one with its message:\n\n{listed}"


def table(schema: Schema, with_defaults: bool) -> str:
    rows = [["field", "type", "default", "description"], ["---"] * 4]
    for path, field, required in fields(schema):
        rows.append([f"`{path}`", type_of(field), "required" if required else default(field), description(field)])
    shown = rows if with_defaults else [[*row[:2], row[3]] for row in rows]
    return "".join("| " + " | ".join(cell.replace("|", r"\|") for cell in row) + " |\n" for row in shown)


def fields(schema: Schema, parent: str = "") -> Iterator[tuple[str, Schema, bool]]:
    """Each field at any depth, with its path and whether it is required."""
    if "items" in schema:
        yield from fields(schema["items"], f"{parent}[]")
    if "additionalProperties" in schema:
        yield from fields(schema["additionalProperties"], f"{parent}.*")
    for name, field in schema.get("properties", {}).items():
        path = f"{parent}.{name}" if parent else name
        yield path, field, name in schema.get("required", [])
        # Kubernetes describes its own types, which have hundreds of fields.
        if "as in kubectl explain" not in field.get("description", ""):
            yield from fields(field, path)


def type_of(field: Schema) -> str:
    if "enum" in field:
        return " or ".join(f"`{value}`" for value in field["enum"])
    if "anyOf" in field:
        return " or ".join(type_of(one) for one in field["anyOf"])
    if "items" in field:
        most = f", at most {field['maxItems']}" if "maxItems" in field else ""
        return f"list of {type_of(field['items'])}{most}"
    if "additionalProperties" in field:
        return f"map of {type_of(field['additionalProperties'])}"
    name = "time" if field.get("format") == "date-time" else str(field["type"])
    if "maximum" in field:
        return f"{name}, {field['minimum']:.0f} to {field['maximum']:.0f}" if "minimum" in field else f"{name}, up to {field['maximum']:.0f}"
    return f"{name}, at least {field['minimum']:.0f}" if "minimum" in field else name


def default(field: Schema) -> str:
    value = field.get("default")
    if value is None:
        return ""
    # Its fields have rows of their own, and the whole object would make the column too wide.
    if value and "properties" in field:
        own = {name: one.get("default") for name, one in field["properties"].items()}
        if all(own[name] == inner for name, inner in value.items()):
            return "see its fields"
    return f"`{value if isinstance(value, str) and value else json.dumps(value)}`"


def description(field: Schema) -> str:
    # The definitions repeat the default for `kubectl explain`; here it has a column.
    lines = [line for line in field.get("description", "").splitlines() if not (line.startswith("Default: ") and "default" in field)]
    return "<br>".join(escaped(line) for line in lines)


def rules(schema: Schema) -> Iterator[str]:
    for path, field, _ in [("", schema, False), *fields(schema)]:
        for one in (field, field.get("items", {})):
            for rule in one.get("x-kubernetes-validations", []):
                place = f"`{path}`: " if path else ""
                yield f"- {place}{escaped(rule['message'])}\n"


def escaped(text: str) -> str:
    return re.sub(r"[*<\[\\]", r"\\\g<0>", text)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="change nothing, and fail if the page is stale")
    only_check = parser.parse_args().check
    files = checkout.read()
    for problem in problems(files):
        if only_check:
            sys.exit(f"resources: {problem}")
        (checkout.ROOT / PAGE).write_text(page(files), encoding="utf-8")
        print(f"resources: {PAGE}")


if __name__ == "__main__":
    main()
