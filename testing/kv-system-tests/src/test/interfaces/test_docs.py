import re
import sys
from pathlib import Path

import pexpect
import pyte
from conftest import REWRITE, ROOT, SOAK, until


def test_the_recording_of_the_shell(cluster):
    screen = pyte.Screen(110, 60)
    stream = pyte.ByteStream(screen)
    shell = pexpect.spawn(str(ROOT / "kv"), dimensions=(60, 110), env=cluster.env | {"TERM": "xterm"})

    def text():
        try:
            stream.feed(shell.read_nonblocking(65536, 0))
        except pexpect.TIMEOUT:
            pass
        return "\n".join(line.rstrip() for line in screen.display).strip() + "\n"

    def press(keys, awaited=r"\n\w+>"):
        before = text()
        shell.send(keys)
        until(lambda: (now := text()) != before and re.search(awaited + "$", now), text)

    until(lambda: text().endswith("default>\n"), text)
    press("put ", "KEY VALUE")
    press('people/ada {"name": "Ada", "born": 1815}\r')
    press('put people/grace {"name": "Grace", "born": 1906}\r')
    press("get people/g\t", "get people/grace")
    press("\r")
    press("SELECT name, born\r", r"\n *>")
    press("FROM def\t", "FROM default")
    press("WHERE key LIKE 'people/%' AND born < 1900;\r")
    press("put people/ada nobody --if-absent\r")
    press("delete people/ada\r")
    press("scan --prefix people/\r")
    press("help\r")

    recording = ROOT / "docs/reference/shell-session.txt"
    if REWRITE:
        recording.write_text(text())
    # Versions and times differ, and the lines break where they do.
    assert re.sub(r"[\d.,\s]", "", text()) == re.sub(r"[\d.,\s]", "", recording.read_text())
    shell.send("\x04")
    shell.expect(pexpect.EOF)
    assert shell.wait() == 0


def test_the_table_for_users_of_other_stores(cluster):
    table = (Path(__file__).parent / "resources/typical-commands.md").read_text()
    rows = re.findall(r"^\|.*\| `(.+)` \| `(.+)` \|$", table, re.MULTILINE)
    assert len(rows) > 20
    places = f"api={cluster.url}/api/v1 management=127.0.0.1:{cluster.port + 300} grpc=127.0.0.1:{cluster.port}"
    wrong = []
    for command, answer in rows:
        program = command.split()[0]
        result = cluster.attempt(f"{places}; {command}") if program in ("curl", "grpcurl", "kv") else cluster.attempt("kv", command)
        if answer not in result.stdout + result.stderr:
            wrong.append(result)
    assert not wrong, "\n".join(map(str, wrong))


def test_the_api_keeps_to_its_description(cluster, tmp_path):
    cluster.run(f"""cd {tmp_path} && {Path(sys.executable).parent}/schemathesis run {cluster.url}/openapi.yaml \
        --url {cluster.url}/api/v1 --exclude-path /watch --max-examples {20 if SOAK else 5} --phases examples,coverage,fuzzing \
        --checks not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance""")
