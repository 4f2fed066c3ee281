// The console. Each page is a custom element, and uses only the public HTTP API.
import {logIn} from "./api.js";
import {ClusterPage} from "./cluster.js";
import {KeysPage} from "./keys.js";
import {SqlPage} from "./sql.js";
import {TrafficPage} from "./traffic.js";

const types = new Map(Object.entries({cluster: ClusterPage, traffic: TrafficPage, keys: KeysPage, sql: SqlPage}));
types.forEach((type, name) => customElements.define(`${name}-page`, type));

// Pages are kept, so what you typed is still there when you come back.
const opened = new Map();
const [page, login, logout] = ["page", "login", "logout"].map(id => document.getElementById(id));

function show() {
  if (!login.hidden) return;
  const name = types.has(location.hash.slice(1)) ? location.hash.slice(1) : "cluster";
  for (const link of document.querySelectorAll("nav a")) {
    link.ariaCurrent = link.hash === `#${name}` ? "page" : null;
  }
  if (!opened.has(name)) opened.set(name, new (types.get(name))());
  page.replaceChildren(opened.get(name));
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
logout.onclick = () => location.reload();
addEventListener("hashchange", show);
show();
