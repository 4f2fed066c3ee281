"""What the tests of the console do in the browser."""
import csv

from axe_playwright_python.sync_playwright import Axe
from conftest import REWRITE, ROOT, until
from playwright.sync_api import expect


def serious_findings(page):
    found = Axe().run(page).response["violations"]
    return [(one["id"], one["nodes"][0]["html"]) for one in found if one["impact"] in ("serious", "critical")]


def review(page, picture=None, height_max=1400):
    for scheme in ("light", "dark"):
        page.emulate_media(color_scheme=scheme)
        assert serious_findings(page) == []
        # The manual shows only the cluster page in both colour schemes.
        if REWRITE and picture and (scheme == "light" or picture == "cluster"):
            body = page.locator("body").bounding_box()
            page.screenshot(path=ROOT / f"docs/pictures/{picture}-{scheme}.png", full_page=True, clip=body | {"height": min(body["height"], height_max)})
    wide = page.viewport_size
    page.set_viewport_size({"width": 360, "height": 700})
    assert page.evaluate("document.documentElement.scrollWidth") <= 360
    page.set_viewport_size(wide)


def click(page, name):
    page.get_by_role("button", name=name, exact=True).click()


def row(page, table, text):
    return page.get_by_role("region", name=table).get_by_role("row").filter(has_text=text).first


def names(page):
    return page.get_by_role("region", name="Tree").get_by_role("button")


def tile(page, name):
    return page.get_by_role("group", name=name).locator("strong")


def follow(page, name):
    page.get_by_role("link", name=name, exact=True).first.click()


def shows(page, text):
    expect(page.get_by_text(text).first).to_be_visible()


def open_key(page, prefix, name=None):
    page.get_by_label("Prefix").fill(prefix)
    page.keyboard.press("Enter")
    click(page, name or prefix)
    shows(page, "Version ")


def sql(page, statement):
    page.get_by_label("Statement").fill(statement)
    page.keyboard.press("Control+Enter")


def exported(page):
    with page.expect_download() as download:
        click(page, "Export CSV")
    with open(download.value.path(), encoding="utf-8-sig", newline="") as file:
        return list(csv.reader(file))


def held(page, pattern, action):
    """Does the action, and returns its request, which has no answer until the test says so."""
    routes = []
    # The handler stays, because without any, the next request makes Playwright release the held one.
    page.route(pattern, lambda route: route.fallback() if routes else routes.append(route))
    action()
    until(lambda: page.evaluate("true") and routes)
    return routes[0]


def value(page):
    return page.get_by_label("Value", exact=True)


def question(page, action, answer):
    """Does the action, gives the answer to the question that it must cause, and returns the question."""
    page.answers.append(answer)
    with page.expect_event("dialog") as asked:
        action()
    return asked.value
