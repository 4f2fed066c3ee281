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
  /** The address of all that is shown. */
  #address;
  #editor = null;
  /** The address of the key in the editor. That of a new key has only the keyspace. */
  #edited = null;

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

  get hasEdits() {
    return Boolean(this.#editor?.hasEdits);
  }

  open(parameters) {
    const {keyspace = "default", prefix = "", key, key_base64} = Object.fromEntries(parameters);
    if (!this.#makeRoomFor({keyspace, key, key_base64})) {
      history.pushState(history.state, "", this.#address); // a link or Back has changed the address already
      return;
    }
    this.#address = location.hash;
    const level = {keyspace, prefix, cursor: parameters.getAll("cursor")};
    [this.#keyspace.value, this.#prefix.value] = [keyspace, prefix];
    if (address("keys", level) !== address("keys", this.#level)) this.#show(level);
    if (this.#editor || (!key && !key_base64)) return;
    try {
      this.#edit(named(key, key_base64));
    } catch {
      this.#detail.replaceChildren(muted("The key in this link is damaged. Select it in the list."));
    }
  }

  /** Closes the editor if it has another key. Returns false if the user wants to keep it. */
  #makeRoomFor(parameters) {
    return keyAddress(parameters) === this.#edited || this.#closeEditor();
  }

  #closeEditor() {
    if (this.hasEdits && !confirm("Discard your unsaved edits of the open key?")) return false;
    this.#editor = this.#edited = null;
    this.#detail.replaceChildren(muted("Select a key to see its value."));
    return true;
  }

  #go(parameters) {
    if (!this.#makeRoomFor(parameters)) return;
    const next = address("keys", parameters);
    if (next !== location.hash) history.pushState(history.state, "", next);
    this.open(place().parameters);
  }

  get #searched() {
    return {keyspace: this.#keyspace.value || "default", prefix: this.#prefix.value};
  }

  #search() {
    if (!this.#makeRoomFor(this.#searched)) return;
    this.#level = undefined; // the same search reads again
    this.#go(this.#searched);
  }

  #create() {
    if (!this.#closeEditor()) return;
    this.#go(this.#searched);
    this.#edit(null);
  }

  #select(parameters) {
    if (this.#closeEditor()) this.#go(parameters); // the same key is read again
  }

  #edit(key) {
    this.#editor = new Editor(this.#level.keyspace, key, () => this.#show({...this.#level}));
    this.#edited = keyAddress(Object.fromEntries(place().parameters));
    this.#detail.replaceChildren(this.#editor.element);
    this.#editor.element.querySelector("input").focus();
  }

  async #show(level) {
    const {keyspace, prefix, cursor} = (this.#level = level);
    const asked = get(url("tree", {keyspace, prefix, cursor: cursor.at(-1), steps: "true"}));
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
      if (page.children.length) this.#count(level, PAGES_COUNTED);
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

  /** The pages of one count come from one snapshot. That may end during a pause, so each count begins at the first key. */
  async #count(level, pages) {
    let total = {keys: 0, bytes: 0};
    let isComplete = false;
    const status = new Text("Counting ");
    this.#total.replaceChildren(status, button("Stop", () => (pages = 0)));
    do {
      const step = await get(url("tree/size", {...level, cursor: total.cursor, steps: "true"})).catch(error => ({error}));
      if (this.#level !== level) return;
      if (step.error) {
        status.data = `The count has stopped: ${step.error.message} `;
        break;
      }
      total = {keys: total.keys + step.keys, bytes: total.bytes + step.bytes, cursor: step.cursor};
      isComplete = !step.cursor;
      status.data = `${isComplete ? "" : "At least "}${counted(total.keys, "key")}, ${bytes(total.bytes)} `;
    } while (!isComplete && --pages > 0 && this.isConnected);
    this.#total.replaceChildren(status, isComplete ? "" : button("Count all", () => this.#count(level, Infinity)));
  }
}

const keyAddress = ({keyspace = "default", key, key_base64}) => address("keys", {keyspace, key, key_base64});

function path({keyspace, prefix}) {
  const folders = [...prefix.matchAll(/[^/:]*[/:]|[^/:]+/g)];
  return [
    link(keyspace, "keys", {keyspace}),
    ...folders.flatMap(({0: name, index}) => ["›", link(name, "keys", {keyspace, prefix: prefix.slice(0, index + name.length)})]),
  ];
}
