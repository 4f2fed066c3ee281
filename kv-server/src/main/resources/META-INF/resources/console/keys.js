// Shows keys as a tree, one level and one page at a time, and opens one in the editor.
import {get, url} from "./api.js";
import {button, form, html, label, muted, panel, problemLine, report, right, submit, table} from "./dom.js";
import {Editor} from "./editor.js";
import {bytes, counted, duration, named, number} from "./format.js";
import {address, link, place} from "./place.js";

/** Counting reads the keys, so it goes further only when the user asks. */
const PAGES_COUNTED = 5;
const COLUMNS = ["Name", ...["Keys", "Size", "Time to live"].map(right)];

export class KeysPage extends HTMLElement {
  #keyspace = html("input", {list: "keyspaces"});
  #prefix = html("input", {type: "search", spellcheck: "false"});
  #problem = problemLine();
  #path = html("nav", {class: "path", "aria-label": "Folders"});
  #total = html("p");
  #list = html("div", {class: "keys"});
  #detail = panel();
  /** The keyspace, the prefix, and the cursors that lead to the page. */
  #level;
  /** The address of the key in the editor. */
  #edited;

  constructor() {
    super();
    const keyspaces = html("datalist", {id: "keyspaces"});
    this.append(
      html("h1", {}, "Keys"),
      form(() => this.#search(), html("div", {class: "row"},
        label("Keyspace", this.#keyspace), keyspaces, label("Prefix", this.#prefix), submit("Search"),
        button("New key", () => this.#create()))),
      this.#problem,
      html("div", {class: "pair"}, panel(this.#path, this.#total, this.#list), this.#detail));
    get("keyspaces")
      .then(answer => keyspaces.append(...answer.keyspaces.map(({name}) => html("option", {value: name}))))
      .catch(() => {}); // a user who may not list keyspaces can still type a name
  }

  open(parameters) {
    const {keyspace = "default", prefix = "", key, key_base64} = Object.fromEntries(parameters);
    const level = {keyspace, prefix, cursor: parameters.getAll("cursor")};
    [this.#keyspace.value, this.#prefix.value] = [keyspace, prefix];
    if (address("keys", level) !== address("keys", this.#level)) this.#show(level);
    const edited = address("keys", {keyspace, key, key_base64});
    if (edited === this.#edited) return;
    this.#edited = edited;
    this.#detail.replaceChildren(muted("Select a key to see its value."));
    if (!key && !key_base64) return;
    try {
      this.#edit(named(key, key_base64));
    } catch {
      this.#detail.replaceChildren(muted("The key in this link is damaged. Select it in the list."));
    }
  }

  #go(parameters) {
    const next = address("keys", parameters);
    if (next !== location.hash) history.pushState(null, "", next);
    this.open(place().parameters);
  }

  #search() {
    this.#level = undefined; // the same search reads again
    this.#go({keyspace: this.#keyspace.value, prefix: this.#prefix.value});
  }

  #create() {
    this.#go({keyspace: this.#keyspace.value, prefix: this.#prefix.value});
    this.#edit(null);
  }

  #select(parameters) {
    this.#edited = undefined; // the same key is read again
    this.#go(parameters);
  }

  #edit(key) {
    const editor = new Editor(this.#level.keyspace, key, () => this.#show({...this.#level}));
    this.#detail.replaceChildren(editor.element);
    editor.element.querySelector("input").focus();
  }

  async #show(level) {
    const {keyspace, prefix, cursor} = (this.#level = level);
    const asked = get(url("tree", {keyspace, prefix, cursor: cursor.at(-1)}));
    await Promise.allSettled([asked]);
    if (this.#level !== level) return; // neither its keys nor its error belong to the later search
    report(this.#problem, async () => {
      const hadFocus = this.#list.contains(document.activeElement);
      this.#path.replaceChildren(...path(level));
      this.#total.replaceChildren();
      this.#list.replaceChildren();
      const page = await asked;
      const turn = (text, cursor, disabled) => button(text, () => this.#go({...level, cursor}), {disabled});
      this.#list.append(
        page.children.length ? table("Tree", COLUMNS, page.children.map(child => this.#row(level, child))) : muted("No keys here."),
        html("div", {class: "row"},
          turn("Previous", cursor.slice(0, -1), cursor.length === 0), turn("Next", [...cursor, page.cursor], !page.cursor)));
      if (hadFocus) this.#list.querySelector("button").focus();
      if (page.children.length) this.#count(level, {keys: 0, bytes: 0}, PAGES_COUNTED);
    });
  }

  #row(level, {prefix, keys, complete, key, key_base64, bytes: size, ttl_ms, leased}) {
    if (prefix) {
      const bound = complete ? "" : "≥ ";
      return [button(prefix, () => this.#go({keyspace: level.keyspace, prefix}), {class: "folder"}), bound + number(keys), bound + bytes(size), ""];
    }
    const life = ttl_ms ? duration(ttl_ms) : leased ? "with a lock" : "–";
    return [button(named(key, key_base64).name, () => this.#select({...level, key, key_base64})), "", bytes(size), life];
  }

  async #count(level, total, pages) {
    const words = () => `${total.cursor ? "At least " : ""}${counted(total.keys, "key")}, ${bytes(total.bytes)} `;
    const status = new Text(total.cursor ? words() : "Counting ");
    this.#total.replaceChildren(status, button("Stop", () => (pages = 0)));
    do {
      const step = await get(url("tree/size", {...level, cursor: total.cursor})).catch(error => ({error}));
      if (this.#level !== level) return;
      if (step.error) {
        status.data = `The count has stopped: ${step.error.message} `;
        break;
      }
      total = {keys: total.keys + step.keys, bytes: total.bytes + step.bytes, cursor: step.cursor};
      status.data = words();
    } while (total.cursor && --pages > 0 && this.isConnected);
    this.#total.replaceChildren(status, total.cursor ? button("Count all", () => this.#count(level, total, Infinity)) : "");
  }
}

function path({keyspace, prefix}) {
  const folders = [...prefix.matchAll(/[^/:]*[/:]|[^/:]+/g)];
  return [
    link(keyspace, "keys", {keyspace}),
    ...folders.flatMap(({0: name, index}) => ["›", link(name, "keys", {keyspace, prefix: prefix.slice(0, index + name.length)})]),
  ];
}
