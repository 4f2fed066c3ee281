"""The console changes only what the user has asked for, and drops no edit without a question."""
from urllib.parse import urlencode

import pytest
from browsing import click, follow, held, question, review, shows, sql, value
from conftest import until
from playwright.sync_api import expect

POLICIES = {"siblings": "siblings", "lww": "last_write_wins_may_lose_data", "counters": "counter", "sets": "add_wins_set"}
NO, YES = False, True


@pytest.fixture(scope="module", autouse=True)
def keyspaces(cluster):
    available = (f"keyspace create {name} --mode available --policy {policy}" for name, policy in POLICIES.items())
    cluster.run("kv", "\n".join(["keyspace create strong", *available]))
    for name in POLICIES:
        until(lambda name=name: cluster.attempt(f"curl -f {cluster.url}/api/v1/kv/range?keyspace={name}").returncode == 0)
    yield
    cluster.run("kv", "\n".join(f"keyspace drop {name}" for name in ["strong", *POLICIES]))


class Key:
    """A key as another client sees it, beside the console."""

    def __init__(self, cluster, page, keyspace, name):
        self.cluster, self.page, self.keyspace, self.name = cluster, page, keyspace, name

    def send(self, method, data=None, path="kv/", **parameters):
        query = urlencode({"keyspace": self.keyspace, "key": self.name} | parameters)
        answer = self.page.request.fetch(f"{self.cluster.url}/api/v1/{path}?{query}", method=method, data=data)
        assert answer.ok or method == "GET", answer.text()
        return answer

    def put(self, data, **parameters):
        self.send("PUT", data, **parameters)
        return self

    def replace(self, data):
        return self.put(data, **({"replace": "true"} if self.keyspace == "siblings" else {}))

    def values(self):
        answer = self.send("GET")
        if answer.status == 300:
            return sorted(one["value"].encode() for one in answer.json()["values"])
        return [answer.body()] if answer.ok else []

    def expiry(self):
        return self.send("GET").headers.get("ringhold-expires-at-ms")

    def open(self):
        self.page.goto(f"{self.cluster.url}/#keys?{urlencode({'keyspace': self.keyspace, 'key': self.name})}")
        expect(self.page.get_by_role("button", name="Delete", exact=True)).to_be_enabled()
        return self


@pytest.fixture
def key(cluster, page, request):
    return lambda keyspace="strong", name=request.node.name: Key(cluster, page, keyspace, name)


def press(page, name):
    click(page, name)
    expect(page.get_by_role("button", name="Save", exact=True)).to_be_enabled()


def save(page, text):
    value(page).fill(text)
    press(page, "Save")


def type_over(page, old, new):
    value(page).evaluate("(it, old) => { it.focus(); it.setSelectionRange(it.value.indexOf(old), it.value.indexOf(old) + old.length); }", old)
    page.keyboard.type(new)


@pytest.mark.parametrize("keyspace", ["strong", "siblings", "lww"])
def test_save_does_not_touch_a_change_that_it_has_not_seen(page, key, keyspace):
    it = key(keyspace).put(b"old").open().replace(b"theirs")
    for _ in range(2):
        save(page, "mine")
        assert it.values() == [b"theirs"]
        expect(value(page)).to_have_value("mine")
        shows(page, "was not applied")
    press(page, "Keep my text")
    press(page, "Save")
    assert it.values() == [b"mine"]
    shows(page, "Saved.")


@pytest.mark.parametrize("keyspace", ["strong", "siblings", "lww"])
def test_delete_does_not_touch_a_change_that_it_has_not_seen(page, key, keyspace):
    it = key(keyspace).put(b"old").open().replace(b"theirs")
    press(page, "Delete")
    expect(page.get_by_text("Deleted.")).to_have_count(0)
    assert it.values() == [b"theirs"]
    press(page, "Keep my text")
    press(page, "Delete")
    shows(page, "Deleted.")
    assert it.values() == []


@pytest.mark.parametrize("keyspace", ["strong", "siblings", "lww"])
def test_save_does_not_undo_a_delete_that_it_has_not_seen(page, key, keyspace):
    it = key(keyspace).put(b"old").open()
    it.send("DELETE")
    save(page, "mine")
    assert it.values() == []
    shows(page, "was deleted")


@pytest.mark.parametrize("keyspace", ["strong", "siblings", "lww"])
def test_a_new_key_does_not_touch_one_of_its_name(cluster, page, key, keyspace):
    it = key(keyspace).put(b"theirs")
    page.goto(f"{cluster.url}/#keys?keyspace={keyspace}")
    click(page, "New key")
    page.get_by_label("Key in").fill(it.name)
    save(page, "mine")
    assert it.values() == [b"theirs"]
    shows(page, "exists already")


@pytest.mark.parametrize("action, method, left", [("Save", "PUT", [b"mine", b"theirs"]), ("Delete", "DELETE", [b"theirs"])])
def test_a_write_at_the_same_moment_is_reported(page, key, action, method, left):
    it = key("siblings").put(b"old").open()
    value(page).fill("mine")

    def overtake(route):
        if route.request.method == method:
            it.replace(b"theirs")
        route.continue_()

    page.route("**/kv/?*", overtake)
    press(page, action)
    assert it.values() == left
    expect(value(page)).to_have_value("mine")
    shows(page, "somebody else has written this key")
    press(page, "Save")
    assert it.values() == left


def test_siblings_are_replaced_only_by_a_value_that_the_user_has_chosen(page, key):
    both = [b"a\r\nb", b"c"]
    it = key("siblings").put(both[0]).put(both[1]).open()
    press(page, "Save")
    assert it.values() == both
    review(page)
    press(page, f"Use number {2 if page.get_by_label('Sibling 1').input_value() == 'c' else 1}")
    press(page, "Save")
    assert it.values() == both[:1]


def test_a_set_is_deleted_only_as_it_was_seen(page, key):
    it = key("sets")
    it.send("POST", add="a")
    it.open().send("POST", add="b")
    press(page, "Delete")
    assert it.send("GET").json()["values"] == [{"value": "a"}, {"value": "b"}]
    expect(page.get_by_label("Stored now. A set of 2 elements")).to_have_value("a\nb")
    press(page, "Keep my text")
    press(page, "Save")
    shows(page, "use add, remove or delete")
    press(page, "Delete")
    shows(page, "Deleted.")
    assert it.values() == []


def test_a_counter_stays_as_it_is(page, key):
    it = key("counters")
    it.send("POST", increment=5)
    it.open()
    value(page).fill("7")
    for action in ("Save", "Delete"):
        press(page, action)
        shows(page, "Nothing was changed; use increment")
        assert it.values() == [b"5"]


def test_save_keeps_the_expiry_unless_it_is_edited(page, key):
    it = key().put(b"old", ttl="1h")
    expiry = it.expiry()
    it.open()
    save(page, "new")
    assert (it.values(), it.expiry()) == ([b"new"], expiry)
    page.get_by_label("Expires in").fill("3h")
    press(page, "Save")
    assert int(it.expiry()) >= int(expiry) + 2 * 3_600_000
    page.get_by_label("Expires in").fill("")
    press(page, "Save")
    assert it.expiry() is None


def test_keep_my_text_keeps_their_expiry(page, key):
    it = key().put(b"old").open().put(b"theirs", ttl="1h")
    expiry = it.expiry()
    save(page, "mine")
    press(page, "Keep my text")
    press(page, "Save")
    assert (it.values(), it.expiry()) == ([b"mine"], expiry)


def test_an_expired_key_comes_back_only_with_a_lifetime_that_the_user_has_entered(page, key):
    it = key().put(b"old", ttl="1h").open()
    it.send("PATCH", ttl="1ms")
    until(lambda: not it.values())
    save(page, "mine")
    press(page, "Keep my text")
    press(page, "Save")
    assert it.values() == []
    shows(page, "no expiry to keep")
    page.get_by_label("Expires in").fill("never")
    press(page, "Save")
    assert it.values() == [b"mine"]


@pytest.mark.parametrize("expires_in", [None, "1h"])
@pytest.mark.parametrize("edited", ["lock", "attached"])
def test_save_neither_ends_a_lock_nor_detaches_a_key(page, key, edited, expires_in):
    tag = f"{{{edited}{expires_in}}}"
    keys = {name: key(name=tag + name) for name in ("lock", "attached")}
    token = keys["lock"].send("POST", b"holder", "leases/", ttl="5m").json()["token"]
    keys["attached"].put(b"old", fence=f"{tag}lock:{token}", attach="true")
    keys[edited].open()
    if expires_in:
        page.get_by_label("Expires in").fill(expires_in)
    save(page, "mine")
    assert [it.values() for it in keys.values()] == [[b"holder"], [b"old"]]
    expect(page.get_by_role("alert").last).to_contain_text("lock")
    assert "ends the lock" in question(page, lambda: click(page, "Delete"), NO).message
    keys["lock"].send("DELETE", path="leases/", token=token)
    assert keys["attached"].values() == []


@pytest.mark.parametrize("stored", [
    '{"a":"old","n":12000000000000000001,"7":1.10,"e":"\\u00e4\\/","a":{}}',
    '{"a": "old", "n": 1E400}',
    '{\r\n\t"a": "old",\r\n\t"b": [ ]\r\n}\r\n',
    '["old"]\n',
    "one\r\nold\r\n",
    "one\rold\r",
    "\ufeff\n old\u00a0\u2028\ufffd e\u0301 \t\n\n",
], ids=["compact", "spaces", "indented", "final-line-end", "crlf", "cr", "unicode"])
def test_save_changes_only_the_edited_bytes(page, key, stored):
    it = key().put(stored.encode()).open()
    type_over(page, "old", "new")
    press(page, "Save")
    assert it.values() == [stored.replace("old", "new").encode()]


@pytest.mark.parametrize("stored", [b'{"a":\r\n"old"\n}', b"old\r\n\n", b"old\xff", b"old\0" * 2000], ids=["json", "text", "not-utf-8", "long"])
def test_a_value_that_a_field_would_change_takes_only_a_new_expiry(page, key, stored):
    it = key().put(stored).open()
    expect(value(page)).not_to_be_editable()
    page.get_by_label("Expires in").fill("1h")
    press(page, "Save")
    assert it.values() == [stored] and it.expiry()


def search(page, keyspace):
    page.get_by_label("Keyspace").fill(keyspace)
    click(page, "Search")


def by_another_page(page):
    follow(page, "Keyspaces")
    follow(page, "lww")


WAYS_TO_LEAVE = {
    "another key": lambda page: click(page, "leave/other"),
    "the same key": lambda page: click(page, "leave/this"),
    "a folder": lambda page: click(page, "leave/folder/"),
    "the path": lambda page: follow(page, "strong"),
    "another keyspace": lambda page: search(page, "lww"),
    "another page": by_another_page,
    "new key": lambda page: click(page, "New key"),
    "back": lambda page: page.evaluate("history.back()"),
    "reload": lambda page: page.evaluate("setTimeout(() => location.reload())"),
    "another document": lambda page: page.get_by_role("link", name="API").click(no_wait_after=True),
}


@pytest.mark.parametrize("way", WAYS_TO_LEAVE)
def test_an_edit_is_dropped_only_after_a_question(cluster, page, key, way):
    for name in ("this", "other", "folder/key"):
        key(name=f"leave/{name}").put(b"old")
    page.goto(f"{cluster.url}/#keys?keyspace=strong&prefix=leave/")
    click(page, "leave/this")
    value(page).fill("mine")
    address = page.url
    question(page, lambda: WAYS_TO_LEAVE[way](page), NO)
    expect(value(page)).to_have_value("mine")
    expect(page).to_have_url(address)
    question(page, lambda: WAYS_TO_LEAVE[way](page), YES)
    page.wait_for_function("() => ![...document.querySelectorAll('textarea')].some(it => it.value === 'mine')")


@pytest.mark.parametrize("field", ["Key in", "Value", "Expires in"])
def test_each_field_of_a_new_key_is_an_edit(cluster, page, field):
    page.goto(f"{cluster.url}/#keys?keyspace=strong")
    click(page, "New key")
    page.get_by_label(field).fill("1h")
    question(page, lambda: click(page, "New key"), NO)
    expect(page.get_by_label(field)).to_have_value("1h")


def test_what_is_saved_causes_no_question(page, key):
    key().put(b"old").open()
    save(page, "new")
    page.answers.append(NO)
    click(page, "New key")
    page.reload()
    assert page.answers == [NO]


def test_an_edit_stays_while_its_save_has_no_answer(page, key):
    key().put(b"old").open()
    value(page).fill("mine")
    slow = held(page, "**/kv/?*", lambda: click(page, "Save"))
    question(page, lambda: click(page, "New key"), NO)
    slow.abort()
    shows(page, "may have been applied")
    expect(value(page)).to_have_value("mine")


def test_a_statement_that_was_not_run_is_an_edit(cluster, page):
    statement, earlier = page.get_by_label("Statement"), "SELECT 1 FROM strong"
    page.goto(f"{cluster.url}/#sql?{urlencode({'statement': 'linked'})}")
    statement.fill("draft")
    follow(page, "Keys")
    shows(page, "Select a key")
    follow(page, "SQL")
    expect(statement).to_have_value("draft")
    sql(page, earlier)
    statement.fill("draft")
    for leave in (
        lambda: click(page, earlier),
        lambda: page.evaluate("location.hash = '#sql?statement=other'"),
        lambda: WAYS_TO_LEAVE["reload"](page),
    ):
        question(page, leave, NO)
        expect(statement).to_have_value("draft")
