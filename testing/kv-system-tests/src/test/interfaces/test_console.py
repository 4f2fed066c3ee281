import json
import re
import subprocess

from browsing import click, exported, follow, held, names, open_key, review, row, serious_findings, shows, sql, tile
from conftest import REWRITE, SHORT_LIFE, SOAK, until
from playwright.sync_api import expect


def test_axe_finds_a_planted_defect(page):
    page.set_content("<button></button>")
    assert "button-name" in dict(serious_findings(page))


def test_the_first_page_has_the_numbers_of_kv_status(cluster, page):
    keys = len(cluster.run("kv scan --keys-only").splitlines())
    page.goto(cluster.url)
    expect(tile(page, "Keys")).to_have_text(f"{keys:,}")
    status = cluster.run("kv status")
    assert f"\n{keys:,} keys, {tile(page, 'Data size').inner_text()} of" in status
    node, address, state, version, _, _, replicas, *_ = re.split("  +", status.splitlines()[4])
    for column, text in {1: address, 2: state, 4: version, 7: replicas}.items():
        expect(row(page, "Nodes", node).get_by_role("cell").nth(column)).to_have_text(text)
    expect(row(page, "Transactions", "shard 0").get_by_role("cell")).to_have_text(["shard 0", "0", "0", "–"])
    review(page, "cluster")
    follow(page, node)
    page.reload()
    expect(tile(page, "Replicas")).to_have_text(replicas)
    shows(page, address)
    review(page, "node")
    page.goto(cluster.url + "/#node?name=absent")
    shows(page, "has no node")
    expect(tile(page, "Replicas")).to_have_count(0)


def test_keyspaces_and_their_trees(cluster, page):
    cluster.run("kv", """keyspace create shop
        keyspace create baskets --mode available
        put ada milk --keyspace baskets
        use shop
        put user/1/name Ada
        put user/2/name Grace
        put session:a&b '#1' --ttl 330m
        put gone x --ttl 1ms
        put motd hello --ttl 90m""")
    page.goto(cluster.url + "/#keyspaces")
    expect(row(page, "Keyspaces", "shop").get_by_role("cell")).to_contain_text(["strong", "4", "52 B", "exact"])
    expect(row(page, "Keyspaces", "baskets").get_by_role("cell")).to_contain_text(["about 1", "about 7 B", "estimate"])
    review(page, "keyspaces")
    follow(page, "shop")
    shows(page, "4 keys, 52 B")
    expect(names(page)).to_have_text(["motd", "session:", "user/"])
    expect(row(page, "Tree", "user/").get_by_role("cell")).to_have_text(["user/", "2", "30 B", ""])
    review(page, "tree")
    click(page, "session:")
    expect(row(page, "Tree", "a&b")).to_contain_text("5 h")
    click(page, "session:a&b")
    page.reload()
    expect(page.get_by_label("Value")).to_have_value("#1")
    page.get_by_label("Value").fill("not saved")
    follow(page, "SQL")
    expect(page.get_by_label("Statement")).to_be_visible()
    follow(page, "Keys")
    expect(page.get_by_label("Value")).to_have_value("not saved")
    follow(page, "shop")
    expect(names(page)).to_have_count(3)
    page.go_back()
    expect(names(page)).to_have_text(["session:a&b"])
    cluster.run("kv", "keyspace drop shop\nkeyspace drop baskets")


def test_locks(cluster, page):
    lock = ["kv", "lock", "jobs/report", "--holder", "worker-1", "--ttl", "60s", "--", "sh", "-c", "echo $RINGHOLD_FENCE; cat"]
    with subprocess.Popen(lock, env=cluster.env, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
        token = holder.stdout.readline().strip().split(":")[-1]
        page.goto(cluster.url + "/#locks")
        expect(page.get_by_role("cell")).to_have_text(["jobs/report", "default", "worker-1", token, "60 s", "0"])
        review(page, "locks")
    click(page, "Refresh")
    shows(page, "No lock was found")


def test_users(cluster, page):
    cluster.run("kv role grant packages read --prefix pkg/ && kv user set grace packages")
    page.goto(cluster.url + "/#users")
    expect(row(page, "Users", "grace")).to_contain_text("packages")
    expect(row(page, "Roles", "packages")).to_contain_text("prefix pkg/")
    review(page, "users")


def test_backups(cluster, page, tmp_path):
    cluster.run(f"RINGHOLD_BACKUP_KEY=$(openssl rand -base64 32) kv backup create {tmp_path}/backups")
    page.goto(cluster.url + "/#backups")
    expect(row(page, "Backups", "shard 0")).to_contain_text("node-")
    review(page, "backups")


def test_keys_come_page_by_page(cluster, page):
    keys = cluster.run("kv scan --prefix pkg/python3- --limit 21 --keys-only").split()
    page.goto(cluster.url + "/#keys")
    open_key(page, "pkg/python3-", keys[3])
    review(page, "keys")
    click(page, "Next")
    page.reload()
    expect(names(page).first).to_have_text(keys[20])
    click(page, "Previous")
    expect(names(page)).to_have_text(keys[:20])


def test_an_edit_does_not_overwrite_what_it_has_not_seen(cluster, page):
    cluster.run("""kv put order '{"id":9007199254740993,"n":1}' --ttl 1h""")
    page.goto(cluster.url + "/#keys")
    open_key(page, "order")
    value = page.get_by_label("Value", exact=True)
    mine = value.input_value().replace('"n": 1', '"n": "a, b"')
    value.fill("[1 2]")
    click(page, "Save")
    shows(page, "this is not JSON")
    value.fill(mine)
    cluster.run("kv put order theirs")
    click(page, "Save")
    expect(page.get_by_label("Stored now")).to_have_value("theirs")
    assert cluster.run("kv get order") == "theirs"
    review(page)
    click(page, "Keep my text")
    click(page, "Save")
    shows(page, "Saved.")
    assert cluster.run("kv get order") == '{"id":9007199254740993,"n":"a, b"}'
    expect(page.get_by_label("Expires in")).to_be_empty()  # their put has cleared the expiry
    click(page, "Delete")
    shows(page, "Deleted.")
    assert cluster.attempt("kv get order").returncode == 1


def test_hostile_keys_and_values_stay_data(cluster, page):
    hostile = "<img src=x>/../&key=%zz"
    page.goto(cluster.url + "/#keys")
    click(page, "New key")
    page.get_by_label("Key in default").fill(hostile)
    page.get_by_label("Value").fill("x" * (2**20 + 1))
    click(page, "Save")
    shows(page, "1048576")
    page.get_by_label("Value").fill(hostile)
    click(page, "Save")
    shows(page, "Saved.")
    open_key(page, hostile)
    expect(page.locator("main img")).to_have_count(0)

    binary = cluster.url + "/api/v1/kv/bin%ff"
    page.request.put(binary, data=b"\xff\r\n")
    open_key(page, "bin", "x'62696eff'")
    click(page, "Save")
    shows(page, "Saved.")
    assert page.request.get(binary).body() == b"\xff\r\n"


def test_siblings_are_shown_and_replaced(cluster, page):
    cluster.run("kv keyspace create carts --mode available")
    page.goto(cluster.url + "/#keys")
    page.get_by_label("Keyspace").fill("carts")
    click(page, "Search")
    click(page, "New key")
    page.get_by_label("Key in carts").fill("ada")
    page.get_by_label("Value").fill("milk")
    click(page, "Save")
    shows(page, "Saved.")
    eggs = '{"eggs":12000000000000000001,"7":1.10}'
    cluster.run(f"kv put ada '{eggs}' --keyspace carts")
    click(page, "ada")
    shows(page, "2 concurrent values")
    assert {page.get_by_label(f"Sibling {n}").input_value() for n in (1, 2)} == {"milk", eggs}
    page.get_by_label("Value", exact=True).fill("both")
    click(page, "Save")
    shows(page, "Saved.")
    assert cluster.run("kv get ada --keyspace carts && kv keyspace drop carts").startswith("both")


def test_sql(cluster, page):
    page.goto(cluster.url + "/#sql")
    sql(page, "SELECT section, COUNT(*) AS packages, AVG(size) AS mean_size\nFROM default WHERE key LIKE 'pkg/%'\n"
        "GROUP BY section ORDER BY packages DESC LIMIT 8")
    expect(row(page, "Result", "libs")).to_be_visible()
    review(page, "sql")
    sql(page, "SELECT 9007199254740992 + 1 AS n FROM default")
    expect(page.locator("td").first).to_have_text("9007199254740993")
    shows(page, "not finished")
    sql(page, "SELECT * FROM a JOIN b")
    expect(page.get_by_role("alert")).to_contain_text("join", ignore_case=True)


def test_sql_shows_numbers_as_they_are_stored(cluster, page):
    numbers = ["0.1000000000000000000001", "1e400", "1.10", "-0", '[1.0,{"b":"],","1":1e-400}]']
    members = ",".join(f'"{name}":{number}' for name, number in zip("abcde", numbers))
    page.request.put(cluster.url + "/api/v1/kv/digits", data=f"{{{members}}}".encode())
    page.goto(cluster.url + "/#sql")
    sql(page, "SELECT a, b, c, d, e FROM default WHERE key = 'digits'")
    expect(page.locator("td")).to_have_text(["0.100…", *numbers[1:]])
    expect(page.locator("td").first).to_have_css("text-align", "right")
    page.get_by_label("All digits").check()
    expect(page.locator("td")).to_have_text(numbers)


def test_an_export_has_all_rows_and_no_formula(cluster, page):
    cells = {"a": "=1+1", "b": " @x", "c": "-2", "d": -12000000000000000001, "e": 'ä,"b"\nc', "f": None}
    page.request.put(cluster.url + "/api/v1/kv/cells", data=json.dumps(cells).encode())
    page.goto(cluster.url + "/#sql")
    sql(page, """SELECT a AS "=a", b, c, d, e, f FROM default WHERE key = 'cells'""")
    assert exported(page) == [["'=a", *"bcdef"], ["'=1+1", "' @x", "'-2", str(cells["d"]), cells["e"], ""]]
    sql(page, "SELECT key FROM default WHERE key LIKE 'pkg/python3-%'")
    click(page, "Continue")
    assert [key for key, in exported(page)[1:]] == cluster.run("kv scan --prefix pkg/python3- --keys-only").split()


def test_a_statement_survives_a_reload_but_a_link_runs_nothing(cluster, page):
    statements = [f"SELECT '{text}' FROM default LIMIT 1" for text in ("one", "a&b=#%+")]
    sent = []
    page.on("request", lambda request: request.method == "POST" and sent.append(request.post_data_json["statement"]))
    page.goto(cluster.url + "/#sql")
    for statement in statements:
        sql(page, statement)
        shows(page, "1 shown")
    page.reload()
    expect(page.get_by_label("Statement")).to_have_value(statements[1])
    click(page, statements[0])
    expect(page.get_by_label("Statement")).to_have_value(statements[0])
    assert sent == statements


def test_sql_shows_its_notices(cluster, page):
    page.goto(cluster.url + "/#sql")
    sql(page, "SELECT key FROM default WHERE key LIKE 'pkg/python3-%' AND misspelled > 1")
    expect(page.get_by_role("note")).to_contain_text("misspelled")
    page.request.put(cluster.url + "/api/v1/kv/zip", data=b'{"zip":99501,"year":2024}')
    sql(page, "SELECT zip, year FROM default WHERE key = 'zip' AND (zip <> '99501') IS NULL")
    expect(page.get_by_role("note")).to_contain_text('comparison of "zip"')
    expect(page.locator("td")).to_have_text(["99501", "2024"])


def test_a_page_says_that_it_is_loading(cluster, page):
    slow = held(page, "**/api/v1/health", lambda: page.goto(cluster.url))
    shows(page, "Loading…")
    slow.continue_()
    expect(tile(page, "Keys")).to_be_visible()
    expect(page.get_by_text("Loading…")).to_have_count(0)


def test_a_result_is_never_taken_for_that_of_another_statement(cluster, page):
    page.goto(cluster.url + "/#sql")
    first = "SELECT 'first' FROM default LIMIT 1"
    slow = held(page, "**/api/v1/sql", lambda: sql(page, first))
    sql(page, "SELECT 'second' FROM default LIMIT 1")
    expect(page.get_by_role("button", name="Run")).to_be_disabled()
    slow.continue_()
    expect(page.locator("td")).to_have_text("first")
    shows(page, f"This belongs to the earlier statement: {first}")
    click(page, "Run")
    expect(page.locator("td")).to_have_text("second")
    expect(page.get_by_text("earlier statement")).to_have_count(0)


def test_the_page_says_when_its_address_leads_to_another_cluster(cluster, page):
    page.goto(cluster.url + "/#sql")
    sql(page, "SELECT 'first' FROM default LIMIT 1")
    expect(page.locator("td")).to_have_text("first")
    second = held(page, "**/api/v1/sql", lambda: click(page, "Run"))
    assert second.request.headers["ringhold-cluster-id"]
    second.continue_(headers=second.request.headers | {"ringhold-cluster-id": "another"})
    shows(page, "Reload the page")


def test_a_search_shows_nothing_of_an_earlier_one(cluster, page):
    page.goto(cluster.url + "/#keys?prefix=pkg/")
    expect(names(page)).to_have_count(20)
    slow = held(page, "**/tree?*", lambda: click(page, "Search"))
    page.get_by_label("Keyspace").fill("absent")
    click(page, "Search")
    shows(page, "absent")
    with page.expect_event("requestfinished", lambda request: request == slow.request):
        slow.continue_()
    page.evaluate("fetch('api/v1/health').then(answer => answer.text())")
    expect(page.get_by_role("alert")).to_contain_text("absent")
    expect(names(page)).to_have_count(0)


def test_the_editor_takes_no_input_that_it_would_drop(cluster, page):
    page.goto(cluster.url + "/#keys")
    click(page, "New key")
    page.get_by_label("Key in default").fill("slow")
    slow = held(page, "**/kv/?*", lambda: click(page, "Save"))
    expect(page.get_by_role("button", name="Save")).to_be_disabled()
    for field in ("Key in default", "Value", "Expires in"):
        expect(page.get_by_label(field)).not_to_be_editable()
    slow.continue_()
    shows(page, "Saved.")
    expect(page.get_by_label("Value")).to_be_editable()


def test_traffic(cluster, page):
    page.goto(cluster.url + "/#traffic")
    # The load of the records had ended before the page was opened.
    for chart in ("Requests per second", "Latency p50", "Latency p99"):
        drawn = page.locator("section", has_text=chart).get_by_role("img")
        expect(drawn).to_have_accessible_name(re.compile("highest value is .*[1-9]"))
    page.request.put(cluster.url + "/api/v1/kv/absent", headers={"If-Match": '"1"'})
    expect(row(page, "Slow and failed", "/kv/absent")).to_contain_text("CONDITION_FAILED (not an error)")
    rates = set()

    def has_seen_several_rates():
        cluster.run(f"curl -sS -X PUT -d x '{cluster.url}/api/v1/kv/load/[1-40]'")
        rates.add(row(page, "Nodes", "node-0").get_by_role("cell").nth(1).inner_text())
        return len(rates) > (12 if REWRITE else 2)

    until(has_seen_several_rates)
    review(page, "traffic", height_max=905)


def bytes_of_objects(chrome):
    """The live JavaScript objects. Machine code is left out, because the browser compiles it at times of its own choice."""
    chunks = []

    def take(event):
        chunks.append(event["chunk"])

    chrome.on("HeapProfiler.addHeapSnapshotChunk", take)
    chrome.send("HeapProfiler.takeHeapSnapshot")
    chrome.remove_listener("HeapProfiler.addHeapSnapshotChunk", take)
    heap = json.loads("".join(chunks))
    fields, types = heap["snapshot"]["meta"]["node_fields"], heap["snapshot"]["meta"]["node_types"][0]
    kinds, sizes = (heap["nodes"][fields.index(name) :: len(fields)] for name in ("type", "self_size"))
    return sum(size for kind, size in zip(kinds, sizes, strict=True) if types[kind] != "code")


def test_an_open_tab_does_not_grow(cluster, page):
    """An open tab refreshes 14,400 times in eight hours, and may grow by 500 kB and 1,000 DOM nodes meanwhile."""
    page.goto(cluster.url + "/#traffic")
    page.evaluate("""async () => {
        const stats = await (await fetch("api/v1/stats?timeline=true")).json();
        // The charts grow until they show an hour.
        stats.nodes.forEach(node => node.uptime_ms += 3_600_000);
        window.fetch = async () => {
            stats.nodes.forEach(node => { node.uptime_ms += 2000; node.timeline.now_ms += 2000; node.traffic.operations += Math.random() * 999; });
            return {ok: true, json: async () => structuredClone(stats)};
        };
        // The timeout of each request lives for 15 s, so their number would depend on the speed of the machine.
        AbortSignal.timeout = () => new AbortController().signal;
        document.getElementById("page").hidden = true;
        // The page's own timer must not make garbage between the collection and the measurement.
        Object.defineProperty(document, "hidden", {value: true});
    }""")
    chrome = page.context.new_cdp_session(page)

    def size_after(refreshes):
        for _ in range(refreshes // 200):
            page.locator("traffic-page").evaluate("async it => { for (let i = 0; i < 200; i++) await it.refresh(); }")
        return bytes_of_objects(chrome), chrome.send("Memory.getDOMCounters")["nodes"]

    refreshes = 14_400 if SOAK else 2_400
    early, late = size_after(1_000), size_after(refreshes)
    print("heap bytes and DOM nodes:", early, late)
    assert late[0] - early[0] < 500_000 * refreshes / 14_400 and late[1] - early[1] < 1_000 * refreshes / 14_400


def test_a_node_dies_comes_back_and_is_drained(cluster, page):
    page.goto(cluster.url)
    shows(page, "Every shard has all of its replicas.")
    node = row(page, "Nodes", "node-2")
    cluster.run("kv local stop 2 --kill")
    expect(node).to_contain_text("no answer")
    shows(page, "some shards lack a replica")
    review(page)
    cluster.run(f"{SHORT_LIFE} kv local start 2")
    shows(page, "Every shard has all of its replicas.")
    click(page, "Drain node-2")
    expect(row(page, "Moves", "drain node-2")).to_be_visible()
    expect(node).to_contain_text("drained")
    click(page, "Undrain node-2")
    expect(node.get_by_text("ready", exact=True)).to_be_visible()
    follow(page, "Events")
    expect(row(page, "Events", "node-2 is being drained")).to_be_visible()
    review(page, "events", height_max=680)
    page.get_by_label("Filter").fill("being drained")
    page.reload()
    expect(page.locator("td p")).to_have_text(["node-2 is being drained"])
    page.context.set_offline(True)
    shows(page, "may be out of date")


def test_swagger_ui_lists_the_requests(cluster, page):
    page.goto(cluster.url + "/api.html")
    expect(page.locator(".opblock-get [data-path='/kv/range']")).to_be_visible()
