"""Counts and exports of the console show one state, and never look complete when they are not."""
import pytest
from browsing import click, exported, held, shows, sql
from playwright.sync_api import expect

ROWS = 2500
ENDED = {"status": 410, "json": {"reason": "SNAPSHOT_ENDED", "detail": "the snapshot has ended"}}


@pytest.fixture(scope="module", autouse=True)
def keyspaces(cluster):
    cluster.run("kv", "keyspace create totals\nkeyspace create loose --mode available\nput a 1 --keyspace loose")
    cluster.run("kv load --keyspace totals -", "\n".join(f'{{"key": "m{i:04}", "value": "1"}}' for i in range(ROWS)))
    yield
    cluster.run("kv", "keyspace drop totals\nkeyspace drop loose")


@pytest.fixture
def moving(cluster, page):
    """Returns a function that moves one more key from before all others to after them, in one transaction."""

    def transact(*writes):
        assert page.request.post(cluster.url + "/api/v1/txn?keyspace=totals", data={"writes": writes}).ok

    transact({"put": {"key": "a", "value": "1"}}, {"delete": {"key": "z"}})
    return lambda: transact({"delete": {"key": "a"}}, {"put": {"key": "z", "value": "1"}})


def at_later_steps(page, pattern, action):
    def handle(route):
        action(route) if "cursor" in route.request.url + (route.request.post_data or "") else route.continue_()

    page.route(pattern, handle)


def test_a_count_sees_one_state(cluster, page, moving):
    at_later_steps(page, "**/tree/size?*", lambda route: (moving(), route.continue_()))
    page.goto(cluster.url + "/#keys?keyspace=totals")
    expect(page.locator(".path + p")).to_have_text(f"{ROWS + 1:,} keys, 14.7 KiB")


def test_a_count_that_fails_shows_no_number_and_can_begin_again(cluster, page, moving):
    at_later_steps(page, "**/tree/size?*", lambda route: route.fulfill(**ENDED))
    page.goto(cluster.url + "/#keys?keyspace=totals")
    shows(page, "The count has stopped")
    page.unroute("**/tree/size?*")
    first = held(page, "**/tree/size?*", lambda: click(page, "Count all"))
    assert "cursor" not in first.request.url
    first.continue_()
    shows(page, f"{ROWS + 1:,} keys")


def select_keys(cluster, page):
    page.goto(cluster.url + "/#sql")
    sql(page, "SELECT key FROM totals")
    shows(page, "not finished")


def test_an_export_sees_one_state(cluster, page, moving):
    select_keys(cluster, page)
    at_later_steps(page, "**/api/v1/sql", lambda route: (moving(), route.continue_()))
    keys = [key for key, in exported(page)[1:]]
    assert (keys[0], keys[-1], len(keys)) == ("a", f"m{ROWS - 1}", ROWS + 1)


def test_an_export_begins_again_when_its_snapshot_ends(cluster, page, moving):
    select_keys(cluster, page)
    failures = [ENDED]
    at_later_steps(page, "**/api/v1/sql", lambda route: (moving(), route.fulfill(**failures.pop()) if failures else route.continue_()))
    assert [key for key, in exported(page)[1:]] == [f"m{i:04}" for i in range(ROWS)] + ["z"]


def test_an_export_that_fails_saves_no_file(cluster, page):
    select_keys(cluster, page)
    downloads = []
    page.on("download", lambda download: downloads.append(download))
    at_later_steps(page, "**/api/v1/sql", lambda route: route.fulfill(**ENDED))
    click(page, "Export CSV")
    shows(page, "No file was saved")
    assert downloads == []


def test_an_available_keyspace_is_counted_and_exported(cluster, page):
    page.goto(cluster.url + "/#keys?keyspace=loose")
    shows(page, "1 key, 2 B")
    page.goto(cluster.url + "/#sql")
    sql(page, "SELECT key FROM loose")
    assert exported(page) == [["key"], ["a"]]


def test_a_later_page_does_not_look_like_the_whole_result(cluster, page):
    select_keys(cluster, page)
    click(page, "Continue")
    shows(page, "1,000 shown after 1,000 earlier ones")


def test_a_write_that_fails_in_a_later_step_says_what_it_has_changed(cluster, page):
    first = {"json": {"columns": [], "rows": [], "read": 1000, "changed": 1000, "complete": False, "cursor": "next"}}
    answers = [first, {"status": 503, "json": {"reason": "NO_LEADER", "detail": "nothing was changed"}}]
    page.route("**/api/v1/sql", lambda route: route.fulfill(**answers.pop(0)))
    page.goto(cluster.url + "/#sql")
    sql(page, "DELETE FROM totals WHERE key >= 'm'")
    expect(page.get_by_role("alert")).to_contain_text("has changed 1,000 rows")
