"""Every setting of the server and of kv is on a page, as a property or as an environment variable."""

import re
from collections.abc import Iterator

from checkout import Files, main_sources

MODULES = ("kv-server", "kv-client", "lib/kv-backup", "lib/kv-tooling", "kv-cli")
LAUNCHER = "kv"

VARIABLE = re.compile(r"\bRINGHOLD_[A-Z0-9_]*[A-Z0-9]")
PROPERTY = re.compile(r"\bringhold(?:[.-][a-z0-9]+)+")
READ_PROPERTY = re.compile(rf'(?:\bget\w+\(|@ConfigProperty\(\s*name =)\s*"({PROPERTY.pattern})"')
MAPPING = re.compile(r'@ConfigMapping\(prefix = "(ringhold[^"]*)"\)(.*)', re.DOTALL)


def problems(files: Files) -> Iterator[str]:
    # Not the ADRs and not the changelog: nobody looks a setting up there.
    pages = "\n".join(text for path, text in files.items() if re.fullmatch(r"docs/(?!adr/).*\.md", path))
    # The launcher tells the JVM about its surroundings with properties, which no user sets.
    internal = re.findall(r"-D(ringhold[\w.-]+)=", files[LAUNCHER])
    known = {as_variable(name) for name in VARIABLE.findall(pages) + PROPERTY.findall(pages) + internal}
    for path, source in {**main_sources(files, *MODULES), LAUNCHER: files[LAUNCHER]}.items():
        for name in sorted(set(in_source(source))):
            if as_variable(name) not in known:
                yield f"{path}: the setting {name} is on no page in docs/"


def in_source(source: str) -> Iterator[str]:
    yield from VARIABLE.findall(source)
    yield from READ_PROPERTY.findall(source)
    for prefix, interface in MAPPING.findall(source):
        for method in re.findall(r"(\w+)\(\);", interface):
            yield f"{prefix}.{re.sub('(?=[A-Z])', '-', method).lower()}"


def as_variable(name: str) -> str:
    return re.sub(r"[.-]", "_", name).upper()
