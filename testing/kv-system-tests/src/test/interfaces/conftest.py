"""Tests of what people use: the console in a browser, the shell on a terminal, and the examples of the docs.

`make interfaces` runs them. With REWRITE=1 they also write the pictures and the recording in docs/.
With RINGHOLD_SOAK=true they run at their full sizes.
"""
import json
import os
import random
import shutil
import socket
import subprocess
import time
from contextlib import ExitStack
from pathlib import Path

import pytest
from playwright.sync_api import expect, sync_playwright

ROOT = Path(__file__).parents[5]
REWRITE = bool(os.environ.get("REWRITE"))
SOAK = os.environ.get("RINGHOLD_SOAK") == "true"

# No process that a test starts reaches a cloud or its metadata address. Nobody can listen on port 0.
os.environ.update(AWS_EC2_METADATA_DISABLED="true", AWS_ACCESS_KEY_ID="test", AWS_SECRET_ACCESS_KEY="test")
os.environ.update({f"AWS_ENDPOINT_URL{service}": "http://127.0.0.1:0" for service in ("", "_S3", "_STS", "_SSO", "_SSO_OIDC")})
# The nodes end before the full compiler pays.
SHORT_LIFE = "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1"
TIMEOUT_SECONDS = 120
expect.set_options(timeout=TIMEOUT_SECONDS * 1000)


def free_base_port():
    while True:
        base = random.randrange(20_000, 30_000)
        try:
            with ExitStack() as held:
                for port in (base + kind + node for kind in (0, 100, 200, 300) for node in range(4)):
                    held.enter_context(socket.create_server(("127.0.0.1", port)))
            return base
        except OSError:
            continue


def until(condition, explain=lambda: ""):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        assert time.monotonic() < deadline, explain()
        time.sleep(0.05)


class Cluster:
    def __init__(self, directory, scheme="http"):
        self.port = free_base_port()
        self.url = f"{scheme}://127.0.0.1:{self.port + 200}"
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("RINGHOLD_")}
        self.env = inherited | {"XDG_STATE_HOME": str(directory), "PATH": f"{ROOT}:{os.environ['PATH']}"}

    def attempt(self, command, stdin=""):
        return subprocess.run(["bash", "-c", command], env=self.env, input=stdin, text=True, capture_output=True)

    def run(self, command, stdin=""):
        result = self.attempt(command, stdin)
        assert result.returncode == 0, result
        return result.stdout


@pytest.fixture(scope="session")
def cluster(tmp_path_factory):
    """Four nodes, with the records of the file DATA, or with a few like them."""
    directory = tmp_path_factory.mktemp("cluster")
    cluster = Cluster(directory)
    try:
        cluster.run(f"{SHORT_LIFE} kv local up --nodes 4 --detach --base-port {cluster.port} --data {directory}/data")
        until(lambda: cluster.attempt("kv rebalance && kv moves --watch").returncode == 0)
        few = (json.dumps({"key": f"pkg/python3-{i}", "value": {"Section": "libs", "Size": i}}) for i in range(2500))
        cluster.run('kv load "${DATA:--}"', "\n".join(few))
        yield cluster
    finally:
        cluster.attempt(f"kv local down --data {directory}/data")
        shutil.rmtree(directory)


@pytest.fixture(scope="session")
def browser():
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=shutil.which("chromium"))


@pytest.fixture
def page(browser):
    page = browser.new_page(viewport={"width": 1200, "height": 700}, ignore_https_errors=True)
    page.set_default_timeout(TIMEOUT_SECONDS * 1000)
    errors = []
    page.on("pageerror", lambda error: errors.append(error))
    page.answers = []  # to the next questions; all others get a yes
    page.on("dialog", lambda dialog: dialog.accept() if not page.answers or page.answers.pop(0) else dialog.dismiss())
    yield page
    print(page.inner_text("body")[:2000])
    page.close()
    assert not errors
