"""What curl and kv get from a node."""

import re

from conftest import Cluster

JSON_PATCH = '[{"op":"replace","path":"/a","value":3}]'


def test_only_a_merge_patch_is_applied(cluster: Cluster) -> None:
    def patch(body: str, content_type: str = "") -> str:
        header = f"-H 'Content-Type: {content_type}'" if content_type else ""
        return cluster.run(f"curl -sSi -X PATCH {header} -d '{body}' {cluster.url}/api/v1/kv/patched")

    cluster.run("""kv put patched '{"a":1,"id":12000000000000000001,"far":1e400}'""")
    for refused in (
        patch(JSON_PATCH, "application/json-patch+json"),
        patch(JSON_PATCH[1:-1], "Application/JSON-Patch+json; charset=utf-8"),
        patch(JSON_PATCH, "application/json"),
        patch(JSON_PATCH),
        patch("[]"),
    ):
        assert refused.startswith("HTTP/1.1 415") and "Accept-Patch: application/merge-patch+json" in refused
    patch('{"a":1.10}')
    patch('{"b":-0}', "application/json")
    patch('{"c":[]}', "application/merge-patch+json")
    assert cluster.run("kv get patched") == '{"a":1.10,"id":12000000000000000001,"far":1e400,"b":-0,"c":[]}'


def test_kv_sql_prints_every_digit(cluster: Cluster) -> None:
    row = '{"id":12000000000000000001,"long":0.1000000000000000000001,"far":1E+400,"price":1.10}'
    cluster.run(f"kv put exact '{row}'")
    select = "kv sql \"SELECT id, long, far, price FROM default WHERE key = 'exact'\""
    assert cluster.run(f"{select} --json").strip() == row
    assert "0.1000000000000000000001" in cluster.run(select)


def test_the_first_scrape_has_every_replica(cluster: Cluster) -> None:
    metrics = cluster.run(f"curl -fsS http://127.0.0.1:{cluster.port + 300}/q/metrics")
    replicas = re.findall(r"^ringhold_node_replicas\S* (\d+)", metrics, re.MULTILINE)
    assert [str(metrics.count("\nringhold_raft_term{"))] == replicas


def test_a_packaged_node_takes_braces_and_explains_a_wrong_url(cluster: Cluster) -> None:
    keys = f"{cluster.url}/api/v1/kv"
    assert '"existed":false' in cluster.run(f"curl -gsS -X DELETE '{keys}/{{till}}a|b'")
    assert "%25" in cluster.run(f"curl -sS {keys}/50%")
    assert "%20" in cluster.run(f"curl -sS --request-target '/api/v1/kv/a b' {keys}")
