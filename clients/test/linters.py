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
# go vet would compile all of etcd, so kv-bench/etcd/build runs it.
LINTERS["gofmt kv-bench/etcd"] = (ROOT / "kv-bench/etcd", ["gofmt", "-d", "."])
LINTERS["gofmt kv-bench/go"] = (ROOT / "kv-bench/go", ["gofmt", "-d", "."])
LINTERS["go vet kv-bench/go"] = (ROOT / "clients/go", ["go", "vet", "../../kv-bench/go/main.go"])
