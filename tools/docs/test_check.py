"""Negative controls: each spoils a copy of the real checkout in one way, and the check has to say so."""

import subprocess
import tempfile
import unittest
from pathlib import Path

import check
import checkout
import versions

FILES = checkout.read()
KNOWN = set(check.problems(FILES))
SOURCE = "kv-server/src/main/java/Control.java"
# In two parts, or the check would look for this page in the real checkout.
PAGE = "docs/" + "control.md"


class Controls(unittest.TestCase):
    def finds(self, changed: dict[str, str], *expected: str) -> None:
        found = [problem for problem in check.problems(FILES | changed) if problem not in KNOWN]
        self.assertEqual(len(found), len(expected), found)
        for problem, words in zip(found, expected):
            self.assertIn(words, problem)

    def test_broken_links(self) -> None:
        page = '# A\n[a](gone.md) [b](reference/errors.md#gone) [c](#b) ![d](gone.png) <img src="gone.svg">\n```\n# B\n```\n'
        self.finds({PAGE: page}, "gone.md: there is no file", "#gone: docs/reference/errors.md has no such", "#b:", "gone.png", "gone.svg")

    def test_sound_links(self) -> None:
        page = "# The `kv`, again\n# The kv again\n[a](#the-kv-again-1) [b](../crds) [c](https://example.com/x.md) `[d](gone.md)`\n"
        self.finds({PAGE: page})

    def test_pages_that_other_files_name(self) -> None:
        self.finds({"helm/control.yml": f"runbook: {PAGE}"}, "there is no file")
        self.finds({PAGE: "# Here\n", SOURCE: f"/// See {PAGE}#here and {PAGE}#gone."}, "#gone")

    def test_reasons_without_a_row(self) -> None:
        source = """
            anything("TWO_WORDS"); report(json, failure.exitCode(), "CALLED", why); static final String NAMED = "NAMED";
            class SqlException { enum Reason { QUERY } }
            header("LABEL");
            // refused("COMMENT")
        """
        self.finds({SOURCE: source}, "CALLED has no row", "NAMED has no row", "QUERY has no row", "TWO_WORDS has no row")

    def test_a_row_without_a_reason(self) -> None:
        page = FILES["docs/reference/errors.md"].replace("| `EPOCH_OLD` |", "| `EPOCH_STALE` |")
        self.finds({"docs/reference/errors.md": page}, "EPOCH_OLD has no row", "EPOCH_STALE is not a reason")

    def test_settings_on_no_page(self) -> None:
        source = 'env.get("RINGHOLD_DATA"); Boolean.getBoolean("ringhold.control"); @ConfigProperty(name = "ringhold.second")'
        self.finds({SOURCE: source}, "RINGHOLD_DATA is on no page", "ringhold.control is on no page", "ringhold.second is on no page")

    def test_a_new_setting_of_the_node(self) -> None:
        path = next(path for path in FILES if path.endswith("/ServerConfig.java"))
        changed = {path: FILES[path].replace("int grpcPort();", "int grpcPort(); int controlPort();")}
        self.finds(changed, "ringhold.control-port is on no page")
        self.finds(changed | {PAGE: "Set `RINGHOLD_CONTROL_PORT`."})

    def test_another_version(self) -> None:
        version = versions.of(FILES)
        paths = ("kv-cli/pom.xml", "deploy/samples/load-job.yaml", "docs/start/install.md", "helm/kv-cluster/Chart.yaml")
        changed = {path: FILES[path].replace(version, f"{version}-SNAPSHOT", 1) for path in paths}
        self.finds(changed, *paths)
        heading = f"\n## {version}"
        self.finds({"CHANGELOG.md": FILES["CHANGELOG.md"].replace(heading, f"{heading}-SNAPSHOT")}, "CHANGELOG.md")
        self.finds({"clients/control/pyproject.toml": '[project]\nversion = "0.0.9"'}, "toml:2: the version is 0.0.9")

    def test_a_stale_reference(self) -> None:
        path = "crds/kvclusters.ringhold.io-v1.yml"
        self.finds({path: FILES[path].replace("hibernated:", "asleep:")}, "is not what `make crds` writes")

    def test_a_checkout_in_which_git_tracks_nothing(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            subprocess.run(["git", "init", "-q", directory], check=True)
            Path(directory, "page.md").write_text("text")
            self.assertEqual(checkout.read(Path(directory)), {"page.md": "text"})


if __name__ == "__main__":
    unittest.main()
