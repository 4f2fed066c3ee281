"""The linters of the Go and Python code, by the names of their tests."""

import sys

from processes import ROOT

# Each is a directory, and a command that prints nothing if all is in order.
LINTERS = {
    f"python {name} {directory}": (
        ROOT / directory,
        [sys.executable, "-m", *command.split(), "--cache-dir", f"{ROOT}/target/clients-linters", "."],
    )
    for name, command in {
        "ruff": "ruff check -q",
        "format": "ruff format --check -q",
        "mypy": "mypy --strict --no-error-summary",
    }.items()
    for directory in ("clients/python", "clients/test", "examples/python", "examples/recipes")
} | {
    f"{name} {directory}": (ROOT / directory, command.split())
    for name, command in {"gofmt": "gofmt -d .", "go vet": "go vet ./..."}.items()
    for directory in ("clients/go", "examples/go")
}
# go vet would compile all of etcd, so testing/kv-bench/etcd/build runs it.
LINTERS["gofmt testing/kv-bench/etcd"] = (ROOT / "testing/kv-bench/etcd", ["gofmt", "-d", "."])
LINTERS["gofmt testing/kv-bench/go"] = (ROOT / "testing/kv-bench/go", ["gofmt", "-d", "."])
LINTERS["go vet testing/kv-bench/go"] = (ROOT / "testing/kv-bench/go", ["go", "vet", "."])
