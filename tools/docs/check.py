"""Runs all checks of the docs, and fails if one finds a problem."""

import sys

import checkout
import links
import reasons
import resources
import settings
import versions
from checkout import Files


def problems(files: Files) -> list[str]:
    return [problem for check in (links, reasons, settings, resources, versions) for problem in check.problems(files)]


if __name__ == "__main__":
    if found := problems(checkout.read()):
        sys.exit("\n".join(f"docs: {problem}" for problem in found))
    print("docs: links, error reasons, settings, versions and the reference of the resources are in order")
