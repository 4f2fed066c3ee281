import json

from conftest import until
from test_commands import start


def test_a_mass_delete_is_found_in_the_log_and_undone_without_losing_later_writes(cluster, tmp_path):
    (tmp_path / "key").write_text("k" * 32)
    repository = f"{tmp_path}/backups --key-file {tmp_path}/key"
    restore = f"kv backup restore {repository} --keyspace default --prefix undo/"
    cluster.run("kv", "put undo/a 1\nput undo/b 1\nput undo/c 1 --ttl 1h\n")
    backup = json.loads(cluster.run(f"kv backup create {repository} --json"))["backup"]
    follow = start(cluster, f"kv backup follow {repository}")

    def deletes():
        lines = cluster.attempt(f"kv backup log {repository} --prefix undo/ --from '1h ago' --json").stdout.splitlines()
        return [row for row in map(json.loads, lines) if row.get("change") == "delete"]

    try:
        until(lambda: cluster.attempt(f"kv backup log {repository}").returncode == 0)
        cluster.run("kv del --prefix undo/")
        until(lambda: sum(row["count"] for row in deletes()) == 3)
    finally:
        follow.close(force=True)
    rows = deletes()
    interval = f"{rows[0]['from']}..{rows[-1]['until']}"
    cluster.run("kv", "put undo/a later\nput undo/b later\ndel undo/b\n")

    assert "keys that begin with 'undo/'" in cluster.attempt(restore).stderr
    assert cluster.attempt(f"{restore} --undo {interval} --replace").returncode == 2
    assert "would delete 1 key:\n  default: undo/a\n" in cluster.run(f"{restore} --replace --to {rows[-1]['until']} --dry-run")
    effects = json.loads(cluster.run(f"{restore} --undo {interval} --dry-run --json"))["effects"]
    assert effects["create"] == {"keys": 1, "first": [{"key": "undo/c", "keyspace": "default"}]}
    assert cluster.run("kv scan --prefix undo/") == "undo/a\tlater\n"

    undone = cluster.attempt(f"{restore} --undo {interval} --json")
    assert undone.returncode == 0 and json.loads(undone.stdout)["keys"] == 1
    assert "will put back 1 key" in undone.stderr and "will leave 2 keys that changed since" in undone.stderr
    assert cluster.run("kv scan --prefix undo/") == "undo/a\tlater\nundo/c\t1\n"
    assert "expires_at_ms" in cluster.run("kv get undo/c --json")

    cluster.run(f"kv del undo/c && {restore} --missing-only --backup {backup}")
    assert cluster.run("kv scan --prefix undo/") == "undo/a\tlater\nundo/c\t1\n"
    cluster.run("kv del --prefix undo/")
