// The console. Each page is a custom element, and uses only the public HTTP API.
import {logIn, logOut} from "./api.js";
import {BackupsPage} from "./backups.js";
import {ClusterPage} from "./cluster.js";
import {report} from "./dom.js";
import {EventsPage} from "./events.js";
import {forgetTab, setTabUser, tabUser} from "./history.js";
import {KeysPage} from "./keys.js";
import {KeyspacesPage} from "./keyspaces.js";
import {LocksPage} from "./locks.js";
import {NodePage} from "./node.js";
import {address, place} from "./place.js";
import {SqlPage} from "./sql.js";
import {TrafficPage} from "./traffic.js";
import {UsersPage} from "./users.js";

const types = new Map(Object.entries({
  cluster: ClusterPage, keyspaces: KeyspacesPage, keys: KeysPage, sql: SqlPage, traffic: TrafficPage,
  events: EventsPage, locks: LocksPage, users: UsersPage, backups: BackupsPage, node: NodePage,
}));
types.forEach((type, name) => customElements.define(`${name}-page`, type));

// Pages are kept, so what you typed is still there when you come back. One with `hasEdits` is not dropped without a question.
const opened = new Map();
const [page, login, logout] = ["page", "login", "logout"].map(id => document.getElementById(id));
const tabs = new Map([...document.querySelectorAll("nav a[href^='#']")].map(tab => [tab.hash.slice(1), tab]));
const hasEdits = () => opened.values().some(one => one.hasEdits);

function show() {
  if (!login.hidden) return;
  claimAddress();
  const {page: asked, parameters} = place();
  const name = types.has(asked) ? asked : "cluster";
  tabs.forEach((tab, its) => (tab.ariaCurrent = its === name ? "page" : null));
  if (!opened.has(name)) opened.set(name, new (types.get(name))());
  page.replaceChildren(opened.get(name));
  opened.get(name).open?.(parameters);
  document.title = `${page.querySelector("h1").textContent} · Ringhold`;
}

/** Each entry of the browser's history notes its user, so that Back does not open the keys of an earlier one. */
function claimAddress() {
  const isForeign = history.state?.user && history.state.user !== tabUser();
  history.replaceState({user: tabUser()}, "", isForeign ? address(place().page) : undefined);
}

function askForLogin(why) {
  if (!login.hidden) return;
  logOut();
  page.replaceChildren();
  login.querySelector(".problem").textContent = logout.hidden ? "" : why;
  login.querySelector("[role=note]").hidden = !hasEdits();
  login.hidden = false;
  logout.hidden = true;
  login.user.focus();
}

/** The pages wait for their user. Another user gets nothing of them. */
function admit(user) {
  if (tabUser() !== null && tabUser() !== user) {
    if (hasEdits() && !confirm("The previous user of this tab has unsaved edits. Discard them?")) return logOut();
    opened.clear();
    tabs.forEach((tab, name) => tab.setAttribute("href", address(name)));
    forgetTab();
  }
  if (!opened.get("keys")?.hasEdits) opened.delete("keys"); // it would not repeat the reads that were refused
  setTabUser(user);
  login.reset();
  login.hidden = true;
  logout.hidden = false;
  show();
}

login.onsubmit = async event => {
  event.preventDefault();
  const [user, secret, button] = [login.user.value.trim(), login.secret.value.trim(), login.querySelector("button")];
  login.secret.value = "";
  button.disabled = true;
  await report(login.querySelector(".problem"), async () => admit(await logIn(user, secret)));
  button.disabled = false;
};
logout.onclick = () => {
  if (hasEdits() && !confirm("Log out, and discard your unsaved edits?")) return;
  opened.clear();
  forgetTab();
  history.replaceState(null, "", location.pathname);
  location.reload();
};
addEventListener("unauthenticated", ({detail}) => askForLogin(detail));
// A browser may keep a page that was left, and show it again at Back, to whoever uses the tab by then.
addEventListener("pagehide", () => logout.hidden || askForLogin(""));
addEventListener("beforeunload", event => hasEdits() && event.preventDefault());
addEventListener("popstate", () => login.hidden && claimAddress());
addEventListener("hashchange", ({oldURL}) => {
  const left = new URL(oldURL).hash;
  tabs.get(place(left).page)?.setAttribute("href", left); // its tab leads back to where you were
  show();
});
if (tabUser() === null) show();
else askForLogin("");
