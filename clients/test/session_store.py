"""The example of one language, in a project that is made as its page says."""

import os
import re
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from processes import PATIENCE_SECONDS, ROOT, environment, run

# The slowest to start comes first, because the others wait for those after them.
LANGUAGES = {"java": "*.java", "go": "*.go", "python": "*.py"}
VISITS = 1000


def source(language: str) -> Path:
    [file] = (ROOT / "examples" / language).rglob(LANGUAGES[language])
    return file


def page(language: str) -> str:
    return (ROOT / f"docs/use/{language}.md").read_text(encoding="utf-8")


def commands(language: str, heading: str) -> list[str]:
    block = re.search(rf"^## {heading}\n(?:(?!^## ).)*?^```sh\n(.*?)^```", page(language), re.DOTALL | re.MULTILINE)
    assert block, f"docs/use/{language}.md has no sh block under '## {heading}'"
    return ["bash", "-e", "-c", block[1]]


class SessionStore:
    def __init__(self, language: str, directory: Path) -> None:
        self.language = language
        self.project = directory / "sessions"
        self.log = directory / "output"
        self.variables = {"RINGHOLD": str(ROOT)}

    def install(self) -> None:
        self.project.mkdir()
        run(*commands(self.language, "Install"), cwd=self.project, variables=self.variables)
        copy = self.project / source(self.language).relative_to(ROOT / "examples" / self.language)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source(self.language), copy)

    @contextmanager
    def running(self, endpoints: str) -> Iterator[None]:
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                commands(self.language, "Run"),
                cwd=self.project,
                env=environment(self.variables | {"RINGHOLD_ENDPOINTS": endpoints}),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
        try:
            yield
            self.process.wait(PATIENCE_SECONDS)
        finally:
            self.send(signal.SIGKILL)
            self.process.wait()

    def send(self, number: signal.Signals) -> None:
        if self.process.poll() is None:
            with suppress(ProcessLookupError):
                os.killpg(self.process.pid, number)
