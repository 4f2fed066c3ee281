// The console. Each page is a custom element, and uses only the public HTTP API.
import {logIn} from "./api.js";
import {BackupsPage} from "./backups.js";
import {ClusterPage} from "./cluster.js";
import {EventsPage} from "./events.js";
import {forgetStatements} from "./history.js";
import {KeysPage} from "./keys.js";
import {KeyspacesPage} from "./keyspaces.js";
import {LocksPage} from "./locks.js";
import {NodePage} from "./node.js";
import {place} from "./place.js";
import {SqlPage} from "./sql.js";
import {TrafficPage} from "./traffic.js";
import {UsersPage} from "./users.js";

const types = new Map(Object.entries({
  cluster: ClusterPage, keyspaces: KeyspacesPage, keys: KeysPage, sql: SqlPage, traffic: TrafficPage,
  events: EventsPage, locks: LocksPage, users: UsersPage, backups: BackupsPage, node: NodePage,
}));
types.forEach((type, name) => customElements.define(`${name}-page`, type));

// Pages are kept, so what you typed is still there when you come back.
const opened = new Map();
const [page, login, logout] = ["page", "login", "logout"].map(id => document.getElementById(id));
const tabs = new Map([...document.querySelectorAll("nav a[href^='#']")].map(tab => [tab.hash.slice(1), tab]));

function show() {
  if (!login.hidden) return;
  const {page: asked, parameters} = place();
  const name = types.has(asked) ? asked : "cluster";
  tabs.forEach((tab, its) => (tab.ariaCurrent = its === name ? "page" : null));
  if (!opened.has(name)) opened.set(name, new (types.get(name))());
  page.replaceChildren(opened.get(name));
  opened.get(name).open?.(parameters);
  document.title = `${page.querySelector("h1").textContent} · Ringhold`;
}

addEventListener("unauthenticated", ({detail}) => {
  if (!login.hidden) return;
  opened.clear(); // the next user may have fewer permissions
  page.replaceChildren();
  login.querySelector(".problem").textContent = logout.hidden ? "" : detail;
  login.hidden = false;
  logout.hidden = true;
  login.user.focus();
});

login.onsubmit = event => {
  event.preventDefault();
  logIn(login.user.value.trim(), login.secret.value.trim());
  login.secret.value = "";
  login.hidden = true;
  logout.hidden = false;
  show();
};
logout.onclick = () => {
  forgetStatements();
  history.replaceState(null, "", location.pathname);
  location.reload();
};
addEventListener("hashchange", ({oldURL}) => {
  const left = new URL(oldURL).hash;
  tabs.get(place(left).page)?.setAttribute("href", left); // its tab leads back to where you were
  show();
});
show();
