import json
import re
import signal
from urllib.request import Request, urlopen

import pexpect
from conftest import TIMEOUT_SECONDS


def start(cluster, command):
    # Tests that run as a background job would pass on that they ignore Ctrl-C.
    return pexpect.spawn("bash", ["-c", f"exec {command}"], env=cluster.env, timeout=TIMEOUT_SECONDS, encoding="utf-8",
                         preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))


def test_a_watch_continues_after_ctrl_c_and_over_http(cluster):
    watch = start(cluster, "kv watch --prefix config/ --old")
    watch.expect("watching")
    cluster.run("kv put config/a 1 && kv put config/a 2 && kv put other 1")
    watch.expect("put\tconfig/a\t2\twas 1")
    watch.sendintr()
    watch.expect(r"--position (\S+)\r")
    cluster.run("kv del config/a")
    request = Request(cluster.url + "/api/v1/watch?prefix=config/", headers={"Last-Event-ID": watch.match[1]})
    with urlopen(request) as events:
        [change] = next(json.loads(line[5:]) for line in events if line.startswith(b"data: [{"))
    assert (change["key"], change["deleted"]) == ("config/a", True)


def test_a_counter_keeps_its_time_to_live_until_it_is_cleared(cluster):
    script = ["INCRBY hits 5", "EXPIRE hits 9000", "DECR hits", "SET hits 7 KEEPTTL", "TTL hits", "PERSIST hits", "TTL hits", "INCR hits",
              "del --prefix hit", "EXPIRE hits 1"]
    result = cluster.attempt("kv", "\n".join(script))
    assert re.fullmatch(r"5\nOK.*\n4\nOK.*\n2h.*\nOK.*\nnone\n8\ndeleted 1 key .*\n", result.stdout)
    assert result.returncode == 1 and "not found: hits" in result.stderr


def test_a_watch_begins_after_a_version(cluster):
    version = json.loads(cluster.run("kv put {cart}/a 1 --json"))["version"]
    watch = start(cluster, f"kv watch {{cart}}/a --after {version}")
    watch.expect("watching")
    cluster.run("kv put {cart}/a 2")
    watch.expect("put\t{cart}/a\t2")
    watch.close()
    with urlopen(f"{cluster.url}/api/v1/watch?prefix=%7Bcart%7D&after={version}") as events:
        [change] = next(json.loads(line[5:]) for line in events if line.startswith(b"data: [{"))
    assert change["version"] > version


def test_a_command_runs_only_while_it_has_the_lock(cluster):
    script = """kv put {jobs}/me here --fence $RINGHOLD_FENCE --attach && echo "fence=$RINGHOLD_FENCE" && cat"""
    holder = start(cluster, f"kv lock jobs -- sh -c '{script}'")
    holder.expect(r"fence=(\S+)\r")
    fenced_put = f"curl -g -X PUT '{cluster.url}/api/v1/kv/?key=%7Bjobs%7D&fence={holder.match[1]}'"
    assert "receipt" in cluster.run(fenced_put)
    assert "lock is taken" in cluster.attempt("kv lock jobs --wait 1s -- true").stderr
    cluster.run("kv del jobs")
    assert "FENCED" in cluster.run(fenced_put)
    holder.expect("was lost")
    assert holder.wait() == 4
    assert "not found" in cluster.attempt("kv get {jobs}/me").stderr
    assert cluster.attempt("kv lock jobs -- sh -c 'exit 7'").returncode == 7


def test_the_command_of_a_lock_gets_the_variables_of_its_caller(cluster):
    caller = r"""env -u JAVA_HOME LC_ALL=C root=mine a.b=c latin="$(printf 'caf\351')" """
    assert cluster.run(f"{caller} kv lock jobs -- env | grep -av ^RINGHOLD_FENCE | od -c") == cluster.run(f"{caller} env | od -c")


def test_a_holder_that_was_paused_past_its_lease_cannot_write(cluster):
    def hold(options):
        holder = start(cluster, f"""kv lock paused {options} -- sh -c 'echo "fence=$RINGHOLD_FENCE" && cat'""")
        holder.expect(r"fence=(\S+)\r")
        return holder, holder.match[1]

    old, old_fence = hold("--ttl 5s")
    old.kill(signal.SIGSTOP)
    try:
        new, new_fence = hold("--ttl 1m")
        cluster.run(f"kv put {{paused}}/by new --fence {new_fence} --attach")
        for write in "put {paused}/by old", "del {paused}/by":
            assert "has ended" in cluster.attempt(f"kv {write} --fence {old_fence}").stderr
    finally:
        old.kill(signal.SIGCONT)
    old.expect("was lost")
    assert old.wait() == 4
    assert cluster.run("kv get {paused}/by").strip() == "new"
    new.sendeof()
    assert new.wait() == 0


def test_a_mistake_is_undone_from_a_backup(cluster, tmp_path):
    cluster.run(f"openssl rand -base64 32 >{tmp_path}/key && kv put user/1 right")
    repository = f"{tmp_path}/backups --key-file {tmp_path}/key"
    create = f"RINGHOLD_BACKUP_PERIOD_FILE={tmp_path}/period kv backup create {repository}"
    backup = json.loads(cluster.run(f"{create} --keep 1 --keep-for 30d --json"))["backup"]
    oldest, newest = (tmp_path / "period").read_text().split("/")
    assert oldest == newest
    assert backup in cluster.run(f"kv backup list {repository}")
    cluster.run("kv put user/1 wrong && kv put user/2 wrong")
    cluster.run(f"kv backup restore {repository} --keyspace default --prefix user/ --replace")
    assert cluster.run("kv scan --prefix user/") == "user/1\tright\n"
    assert "has no write of 'user/1'" in cluster.attempt(f"kv backup verify {repository} --to user/1@1").stderr
    (tmp_path / "new-key").write_text("n" * 32)
    cluster.run(f"kv backup key {repository} --new-key-file {tmp_path}/new-key")
    assert "not the key" in cluster.attempt(f"kv backup list {repository}").stderr
    repository = f"{tmp_path}/backups --key-file {tmp_path}/new-key"
    assert cluster.run(f"kv backup verify {repository}").startswith("OK")
    assert json.loads(cluster.run(f"kv backup list {repository} --json"))["verified"]
    cluster.run(f"kv backup delete {repository} {backup}")
    assert "found no backup" in cluster.attempt(f"kv backup verify {repository}").stderr


def test_an_unfinished_restore_keeps_its_backup_and_marks_later_ones(cluster, tmp_path):
    (tmp_path / "key").write_text("k" * 32)
    repository = f"{tmp_path}/backups --key-file {tmp_path}/key"
    backup = json.loads(cluster.run(f"kv backup create {repository} --json"))["backup"]
    marker = f"restoring-{backup}-00000000"
    cluster.run(f"kv keyspace create {marker}")
    created = cluster.attempt(f"kv backup create {repository} --keep 1")
    cluster.run(f"kv keyspace drop {marker}")
    assert created.returncode == 0 and f"backup {backup} is kept" in created.stderr
    verified = cluster.attempt(f"kv backup verify {repository}")
    assert verified.returncode == 3 and marker in verified.stderr
    detailed = f"RINGHOLD_BACKUP_DETAILED_EXIT_CODES=true kv backup verify {repository}"
    assert cluster.attempt(detailed).returncode == 5
    assert cluster.attempt(f"{detailed} --to log/none").returncode == 6
    assert "nothing was deleted" in cluster.attempt(f"kv backup delete {repository} {backup}").stderr
    cluster.run(f"kv backup delete {repository} {backup} --force")
