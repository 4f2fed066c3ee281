"""The files of the checkout as plain values, so that a test can show a check a changed copy."""

import re
import subprocess
from collections.abc import Mapping
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]

# The text of each file, by its path from the root.
Files = Mapping[str, str]


def read(root: Path = ROOT) -> dict[str, str]:
    # With --others, because CI checks a copy in which git tracks nothing.
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
    paths = subprocess.check_output(command, cwd=root, encoding="utf-8").split("\0")
    return {path: text(root / path) for path in sorted(paths) if (root / path).is_file()}


def text(file: Path) -> str:
    """Empty for a binary file, which a link can still point to."""
    try:
        return file.read_text(encoding="utf-8")
    except UnicodeDecodeError:
        return ""


def main_sources(files: Files, *modules: str) -> dict[str, str]:
    """The Java code of these modules, without its comment lines."""
    roots = tuple(f"{module}/src/main/" for module in modules)
    return {
        path: re.sub(r"(?m)^ *//.*", "", source)
        for path, source in files.items()
        if path.startswith(roots) and path.endswith(".java")
    }
