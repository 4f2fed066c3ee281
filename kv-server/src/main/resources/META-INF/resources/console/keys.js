// Lists keys page by page, and opens one in the editor.
import {get, url, utf8} from "./api.js";
import {button, form, html, label, muted, problemLine, report, submit} from "./dom.js";
import {Editor} from "./editor.js";

const PAGE_KEYS = "20";

export class KeysPage extends HTMLElement {
  #keyspace = html("input", {value: "default", list: "keyspaces"});
  #prefix = html("input", {type: "search", spellcheck: "false"});
  #problem = problemLine();
  #list = html("section", {class: "card"});
  #detail = html("section", {class: "card"}, muted("Select a key to see its value."));
  #shown;

  constructor() {
    super();
    const keyspaces = html("datalist", {id: "keyspaces"});
    this.append(
      html("h1", {}, "Keys"),
      form(() => this.#search(), html("div", {class: "row"},
        label("Keyspace", this.#keyspace), keyspaces, label("Prefix", this.#prefix), submit("Search"),
        button("New key", () => this.#open(this.#keyspace.value, null)))),
      this.#problem,
      html("div", {class: "columns"}, this.#list, this.#detail));
    get("keyspaces")
      .then(answer => keyspaces.append(...answer.keyspaces.map(({name}) => html("option", {value: name}))))
      .catch(() => {}); // a user who may not list keyspaces can still type a name
    this.#search();
  }

  #search() {
    this.#show({keyspace: this.#keyspace.value, prefix: this.#prefix.value, cursors: []});
  }

  async #show(position) {
    const {keyspace, prefix, cursors} = (this.#shown = position);
    const asked = get(url("kv/range", {keyspace, prefix, cursor: cursors.at(-1), limit: PAGE_KEYS, keys_only: "true"}));
    await Promise.allSettled([asked]);
    if (this.#shown !== position) return; // neither its keys nor its error belong to the later search
    report(this.#problem, async () => {
      const page = await asked.catch(error => {
        this.#list.replaceChildren();
        throw error;
      });
      const item = key => html("li", {}, button(key.name, () => this.#open(keyspace, key)));
      const turn = (text, cursors, disabled) => button(text, () => this.#show({keyspace, prefix, cursors}), {disabled});
      const hadFocus = this.#list.contains(document.activeElement);
      this.#list.replaceChildren(
        page.entries.length ? html("ul", {class: "keys"}, page.entries.map(keyOf).map(item)) : muted("No keys here."),
        html("div", {class: "row"},
          turn("Previous", cursors.slice(0, -1), cursors.length === 0), turn("Next", [...cursors, page.cursor], !page.cursor)));
      if (hadFocus) this.#list.querySelector("button").focus();
    });
  }

  #open(keyspace, key) {
    const editor = new Editor(keyspace, key, () => this.#show({...this.#shown}));
    this.#detail.replaceChildren(editor.element);
    editor.element.querySelector("input").focus();
  }
}

function keyOf({key, key_base64}) {
  if (key !== undefined) return {name: key, bytes: utf8(key)};
  const bytes = Uint8Array.from(atob(key_base64), character => character.charCodeAt(0));
  return {name: `x'${Array.from(bytes, byte => byte.toString(16).padStart(2, "0")).join("")}'`, bytes};
}
