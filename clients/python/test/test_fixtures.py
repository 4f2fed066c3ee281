"""Runs `on_a_node.py` as users run their tests. The only test here that starts a real node."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).parent


def run(project: Path, kv: str) -> str:
    shutil.copy(HERE / "on_a_node.py", project / "test_it.py")
    (project / "tmp").mkdir()
    own = {"KV": kv, "TMPDIR": f"{project}/tmp", "XDG_STATE_HOME": f"{project}/state", "RINGHOLD_CACERT": "other.crt"}
    command = [sys.executable, "-m", "pytest", "-q"]
    return subprocess.run(
        command, cwd=project, env=os.environ | own, capture_output=True, text=True, check=False
    ).stdout


def test_a_node_serves_the_tests_and_leaves_nothing(tmp_path: Path) -> None:
    said = run(tmp_path, os.path.abspath(os.environ.get("KV") or HERE.parents[2] / "kv"))
    assert "\n5 passed in" in said, said
    assert not [*tmp_path.glob("tmp/ringhold-*"), *tmp_path.glob("state")]
    state = subprocess.run(
        ["ps", "-o", "stat=", "-p", (tmp_path / "pid").read_text()], capture_output=True, check=False
    )
    assert state.stdout.strip()[:1] in (b"", b"Z")


def test_a_missing_kv_is_named(tmp_path: Path) -> None:
    assert "put kv on PATH, or set KV" in run(tmp_path, str(tmp_path / "kv"))
