"""The console on a node with TLS: what a user may see, and what is left when the user of a tab changes."""
import base64
import json
import subprocess
import time

import pytest
from browsing import (
    click,
    follow,
    held,
    names,
    open_key,
    question,
    review,
    row,
    shows,
    sql,
    value,
)
from conftest import ROOT, Cluster, until
from playwright.sync_api import expect

STATEMENT = "SELECT 'private' FROM default WHERE key = 'open'"


def base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class LockedNode(Cluster):
    def __init__(self, directory):
        super().__init__(directory, "https")
        self.directory = directory
        self.passwords = {}
        certificate = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        modulus = self.run(f"""cd {directory} && {certificate} -subj /CN=ca -keyout ca.key -out ca.crt &&
            {certificate} -subj /CN=node -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key \
              -addext subjectAltName=URI:ringhold://local/node,IP:127.0.0.1 &&
            openssl genrsa -out issuer.key 2048 && openssl rsa -in issuer.key -noout -modulus""").strip().removeprefix("Modulus=")
        keys = [{"kty": "RSA", "kid": "1", "n": base64url(bytes.fromhex(modulus)), "e": "AQAB"}]
        issuer = {"issuer": "test", "audience": "console", "prefix": "test/", "keys": {"keys": keys}}
        (directory / "issuers.json").write_text(json.dumps({"issuers": [issuer]}))
        self.admin = f"--endpoints 127.0.0.1:{self.port} --cacert {directory}/ca.crt --cert {directory}/tls.crt --cert-key {directory}/tls.key"

    def new_password(self, user):
        self.passwords[user] = self.run(f"kv user password {user} --only {self.admin}").strip()

    def token(self, subject):
        claims = {"iss": "test", "aud": "console", "sub": subject, "exp": int(time.time()) + 3600, "jti": str(time.monotonic())}
        signed = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "RS256", "kid": "1"}, claims))
        signature = self.run(f"openssl dgst -sha256 -sign {self.directory}/issuer.key -hex", signed).split()[-1]
        return f"{signed}.{base64url(bytes.fromhex(signature))}"

    def log_in(self, page, user, secret=None):
        """A user whose name begins with test/ gets a new token each time."""
        has_token = user.startswith("test/")
        page.get_by_label("User").fill("" if has_token else user)
        page.get_by_label("Password").fill(secret or (self.token(user.removeprefix("test/")) if has_token else self.passwords[user]))
        click(page, "Log in")


@pytest.fixture(scope="module")
def locked(cluster, tmp_path_factory):
    locked = LockedNode(tmp_path_factory.mktemp("locked"))
    settings = {f"{name}_PORT": locked.port + 100 * i for i, name in enumerate(("GRPC", "RAFT", "HTTP", "MANAGEMENT"))}
    settings |= {"HOST": "127.0.0.1", "DATA_DIR": locked.directory / "data", "TLS_DIR": locked.directory}
    settings["DATA_DIR"].mkdir()
    (settings["DATA_DIR"] / "init").touch()
    node = subprocess.Popen(
        [cluster.run(f"{ROOT}/tools/find-jdk").strip() + "/bin/java", "@server.jvm", "-jar", "target/quarkus-app/quarkus-run.jar"],
        cwd=ROOT / "kv-server", env={f"RINGHOLD_{name}": str(value) for name, value in settings.items()})
    try:
        until(lambda: locked.attempt(f"kv role grant reader read --prefix open {locked.admin}").returncode == 0)
        users = [f"user set {user} reader" for user in ("ada", "bob", "test/ada", "test/bob")]
        locked.run(f"kv {locked.admin}", "\n".join([*users, "put open 1", "put open-private 1", "put secret 2"]))
        for user in ("ada", "bob"):
            locked.new_password(user)
        yield locked
    finally:
        node.kill()
        node.wait()


def end_login(page, action):
    """The node refuses the request of the action, as if its password or token had ended."""
    request = held(page, "**/api/v1/**", action)
    request.continue_(headers=request.request.headers | {"authorization": "Bearer ended"})
    expect(page.get_by_label("Password")).to_be_visible()


def leave(page):
    """A browser under Playwright keeps no page for Back, so this sends the event of one that does."""
    page.evaluate("dispatchEvent(new PageTransitionEvent('pagehide', {persisted: true}))")


def work(locked, page, user):
    """Leaves the word "private" in a statement, a result, the address and an edit."""
    page.goto(locked.url + "/#keys?prefix=open-private")
    locked.log_in(page, user)
    expect(names(page)).to_have_count(1)
    follow(page, "SQL")
    sql(page, STATEMENT)
    expect(page.locator("td")).to_have_text("private")
    page.get_by_label("Statement").fill("private draft")
    follow(page, "Keys")
    click(page, "open-private")
    value(page).fill("private edit")


def expect_nothing_private(page):
    everything = """() => [location.href, document.body.innerHTML, JSON.stringify(sessionStorage),
        ...[...document.querySelectorAll("input, textarea")].map(it => it.value)].join()"""
    expect(page.get_by_role("button", name="Log out")).to_be_visible()
    for _ in range(page.evaluate("navigation.currentEntry.index")):
        assert "private" not in page.evaluate(everything)
        page.go_back()
    for name, field in {"SQL": "Statement", "Keys": "Prefix"}.items():
        follow(page, name)
        expect(page.get_by_label(field)).to_be_visible()
        assert "private" not in page.evaluate(everything)


def test_a_user_sees_only_what_the_role_permits(locked, page):
    page.goto(locked.url)
    locked.log_in(page, "ada", "wrong")
    shows(page, "the password is wrong")
    review(page)
    locked.log_in(page, "ada")
    shows(page, "permission 'observe'")
    follow(page, "Locks")
    shows(page, "permission 'admin'")
    follow(page, "SQL")
    sql(page, "SELECT * FROM default WHERE key = 'open'")
    expect(row(page, "Result", "open")).to_be_visible()
    follow(page, "Keys")
    shows(page, "may not read")
    expect(names(page)).to_have_count(0)
    open_key(page, "open")
    click(page, "Save")
    shows(page, "may not write")
    click(page, "Log out")
    expect(page.get_by_label("Password")).to_be_visible()
    assert page.evaluate("[sessionStorage.length, location.hash]") == [0, ""]


@pytest.mark.parametrize("user", ["ada", "test/ada"])
def test_edits_wait_for_their_user(locked, page, user):
    work(locked, page, user)
    end_login(page, lambda: click(page, "Save"))
    locked.log_in(page, user)
    expect(value(page)).to_have_value("private edit")
    follow(page, "SQL")
    expect(page.get_by_label("Statement")).to_have_value("private draft")
    shows(page, STATEMENT)


def test_a_name_alone_shows_no_edits(locked, page):
    work(locked, page, "ada")
    locked.new_password("ada")
    click(page, "Save")
    check = held(page, "**/api/v1/**", lambda: locked.log_in(page, "ada", "wrong"))
    expect(page.locator("#page")).to_be_empty()
    check.continue_()
    shows(page, "the password is wrong")
    expect(page.locator("#page")).to_be_empty()
    shows(page, "unsaved edits")
    review(page)


@pytest.mark.parametrize("first, second", [("ada", "bob"), ("test/ada", "test/bob")])
def test_the_next_user_sees_nothing_after_a_forced_login(locked, page, first, second):
    work(locked, page, first)
    end_login(page, lambda: click(page, "Save"))
    locked.log_in(page, second)
    expect_nothing_private(page)


def test_the_next_user_sees_nothing_after_a_reload(locked, page):
    work(locked, page, "ada")
    follow(page, "SQL")
    expect(page.get_by_label("Statement")).to_be_visible()
    page.reload()
    expect(page.get_by_label("Password")).to_be_visible()
    locked.log_in(page, "bob")
    expect_nothing_private(page)


def test_the_next_user_sees_nothing_after_a_logout(locked, page):
    work(locked, page, "ada")
    click(page, "Log out")
    locked.log_in(page, "bob")
    expect_nothing_private(page)


def test_a_page_that_was_left_needs_a_new_login(locked, page):
    work(locked, page, "ada")
    leave(page)
    expect(page.locator("#page")).to_be_empty()


def test_a_change_of_the_user_asks_before_it_drops_edits(locked, page):
    work(locked, page, "ada")
    question(page, lambda: click(page, "Log out"), False)
    end_login(page, lambda: click(page, "Save"))
    question(page, lambda: locked.log_in(page, "bob"), False)
    locked.log_in(page, "ada")
    expect(value(page)).to_have_value("private edit")


def test_an_export_does_not_go_on_for_the_next_user(locked, page):
    work(locked, page, "ada")
    follow(page, "SQL")
    sql(page, "SELECT key FROM default WHERE key = 'open'")
    expect(page.locator("td")).to_have_text("open")
    export = held(page, "**/api/v1/sql", lambda: click(page, "Export CSV"))
    earlier = page.locator("sql-page").element_handle()
    leave(page)
    locked.log_in(page, "bob")
    expect(page.get_by_role("button", name="Log out")).to_be_visible()
    export.continue_()
    until(lambda: earlier.evaluate("it => !it.querySelector('.primary').disabled"))
    assert "Your login has ended" in earlier.text_content()
