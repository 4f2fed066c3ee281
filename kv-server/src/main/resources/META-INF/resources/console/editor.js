// Shows and changes one key. It changes only what the user has edited, and only in the version that the user has seen.
import {utf8} from "./api.js";
import {button, form, html, label, problemLine, report, submit} from "./dom.js";
import {holds, read, writeIfUnchanged} from "./entry.js";
import {bytes, counted, moment} from "./format.js";
import {editable, edited} from "./value.js";

const KEEP = "keep";
const NO_VALUE = editable(new Uint8Array());

export class Editor {
  #name = html("input", {required: true, spellcheck: "false"});
  #text = html("textarea", {rows: 16, spellcheck: "false"});
  #isJson = html("input", {type: "checkbox"});
  #jsonMeaning = new Text();
  #ttl = html("input", {placeholder: "never, or 90s, 2h, 7d"});
  #status = html("p", {class: "muted", role: "status"});
  #problem = problemLine();
  #others = html("div");
  #submit = submit("Save");
  #delete = button("Delete", () => this.#remove(), {disabled: true});
  #keyspace;
  #key;
  #onChange;
  #isNamed;
  /** The entry that the next write replaces. */
  #seen = null;
  /** What the value's and the expiry's fields were filled with. Whatever differs from it is the user's edit. */
  #value;
  #filledTtl = "";

  /** @param key null for a new one */
  constructor(keyspace, key, onChange) {
    [this.#keyspace, this.#key, this.#onChange] = [keyspace, key, onChange];
    this.#name.value = key?.name ?? "";
    this.#isNamed = key !== null;
    this.#fillValue(NO_VALUE);
    this.element = form(() => this.#save(),
      label(`Key in ${keyspace}`, this.#name), label("Value", this.#text),
      html("label", {class: "check"}, this.#isJson, this.#jsonMeaning),
      this.#problem, this.#others,
      html("div", {class: "row"}, label("Expires in", this.#ttl), this.#submit, this.#delete), this.#status);
    if (key) this.#run(async () => this.#show(await read(this.#location), ""));
  }

  get hasEdits() {
    return this.#isValueEdited || this.#isTtlEdited || (!this.#isNamed && this.#name.value !== "");
  }

  get #isValueEdited() {
    return this.#text.value !== this.#value.text;
  }

  get #isTtlEdited() {
    return this.#ttl.value.trim() !== this.#filledTtl;
  }

  get #location() {
    return {keyspace: this.#keyspace, key: this.#key?.bytes ?? utf8(this.#name.value)};
  }

  /** Takes no input meanwhile: the answer would overwrite it. */
  async #run(action) {
    if (this.#submit.disabled) return;
    const focused = document.activeElement;
    this.#lock(true);
    await report(this.#problem, action);
    this.#lock(false);
    if (document.activeElement === document.body) focused.focus(); // a disabled button loses it
  }

  #lock(isBusy) {
    this.#submit.disabled = this.#isJson.disabled = this.#ttl.readOnly = isBusy;
    this.#delete.disabled = isBusy || !this.#seen;
    this.#name.readOnly = isBusy || this.#isNamed;
    this.#text.readOnly = isBusy || Boolean(this.#value.whyReadOnly);
  }

  #show(entry, outcome) {
    this.#seen = entry;
    this.#fillValue(entry && !hasSiblings(entry) ? valueOf(entry) : NO_VALUE);
    this.#fillTtl();
    this.#others.replaceChildren(...(hasSiblings(entry) ? this.#siblings(entry) : []));
    this.#status.textContent = `${outcome}${describe(entry)} ${this.#value.whyReadOnly ?? ""}`;
  }

  #fillValue(value) {
    this.#value = value;
    this.#text.value = value.text;
    this.#isJson.checked = value.isJson;
    this.#jsonMeaning.data = value.isIndented ? "JSON: check it, and store it without indentation" : "JSON: check it";
  }

  #fillTtl() {
    this.#ttl.value = this.#filledTtl = this.#seen?.expiresAtMs || this.#seen?.isLeased ? KEEP : "";
  }

  #siblings(entry) {
    return entry.values.map(editable).flatMap((value, i) => [
      label(`Sibling ${i + 1}`, html("textarea", {readonly: true, rows: 3}, value.plain)),
      html("div", {class: "row"}, button(`Use number ${i + 1}`, () => this.#run(() => this.#use(entry, value)))),
    ]);
  }

  #use(entry, value) {
    if (this.#isValueEdited && !confirm("Replace your unsaved text with this value?")) return;
    this.#seen = entry;
    this.#fillValue(value);
    this.#status.textContent = describe(entry);
  }

  #save() {
    this.#run(async () => {
      const change = {value: edited(this.#value, this.#text.value, this.#isJson.checked), ttl: this.#ttlToSend()};
      const refusal = this.#whyNotToSave(change);
      if (refusal) throw new Error(`Nothing was saved. ${refusal}`);
      this.#show(await this.#write(change), "Saved. ");
    });
  }

  #ttlToSend() {
    return this.#seen?.tag && !this.#isTtlEdited ? KEEP : this.#ttl.value.trim().replace(/^never$/, "");
  }

  #whyNotToSave({value, ttl}) {
    if (this.#seen?.isLeased) return "A write would end the lock, or make the key outlive it. Only the lock's holder can change this key.";
    if (!this.#seen && ttl === KEEP) return "The key does not exist, so it has no expiry to keep. Enter one, or “never”.";
    if (this.#seen && this.#value === NO_VALUE && value.length === 0) return "Type the value that replaces what is stored, or use a sibling.";
    return null;
  }

  #remove() {
    const more = this.#seen.isLeased ? " If it is a lock, that ends the lock and deletes the keys that are attached to it." : "";
    if (!confirm(`Delete ${this.#name.value} in the keyspace ${this.#keyspace}?${more}`)) return;
    this.#run(async () => {
      this.#seen = await this.#write({});
      this.#others.replaceChildren();
      this.#status.textContent = "Deleted. Save creates it again.";
    });
  }

  /** Returns the entry after the change. If that is not what the user has asked for, it shows the entry and throws. */
  async #write(change) {
    this.#status.textContent = "";
    const isApplied = await writeIfUnchanged(this.#location, this.#seen, change);
    this.#isNamed = true;
    if (isApplied) {
      this.#status.textContent = "Your change was applied."; // this stays if the read fails
      this.#onChange();
    }
    const now = await read(this.#location);
    if (isApplied && holds(now, change.value)) return now;
    this.#showConflict(now);
    throw new Error(`${conflict(isApplied, this.#seen, now)} Your text is still above.`);
  }

  #showConflict(theirs) {
    const accept = () => this.#run(() => {
      this.#seen = theirs;
      if (theirs && !this.#isTtlEdited) this.#fillTtl();
      this.#others.replaceChildren(...(hasSiblings(theirs) ? this.#siblings(theirs) : []));
      this.#status.textContent = `Your text is not saved yet. ${describe(theirs)}`;
    });
    const storedNow = () => label(`Stored now. ${describe(theirs)}`, html("textarea", {readonly: true, rows: 6}, theirs ? valueOf(theirs).text : ""));
    this.#status.textContent = "";
    this.#others.replaceChildren(
      ...(hasSiblings(theirs) ? this.#siblings(theirs) : [storedNow()]), html("div", {class: "row"}, button("Keep my text", accept)));
  }
}

const hasSiblings = entry => entry?.values.length > 1 && !entry.isSet;

function valueOf({values, isSet}) {
  if (!isSet) return editable(values[0]);
  const lines = values.map(element => editable(element).plain).join("\n");
  return {...editable(utf8(lines)), whyReadOnly: "Sets cannot be edited here."};
}

function conflict(isApplied, seen, now) {
  if (isApplied) {
    return `Your change was applied, but ${now ? "somebody else has written this key at about the same time" : "the key has expired or was deleted since"}.`;
  }
  if (!seen) return "A key with this name exists already, so nothing was saved.";
  return `This key ${now ? "has changed" : "has expired or was deleted"} since you saw it, so your change was not applied.`;
}

function describe(entry) {
  if (!entry) return "The key does not exist.";
  const {values, tag, expiresAtMs, isLeased, isSet} = entry;
  if (isSet) return `A set of ${counted(values.length, "element")}.`;
  if (hasSiblings(entry)) return `${values.length} concurrent values. What you save replaces all of them.`;
  return [
    `${tag ? `Version ${tag.slice(1, -1)}, ` : ""}${bytes(values[0].length)} without the key.`,
    expiresAtMs && `It expires on ${moment(expiresAtMs)}.`,
    isLeased && "It is a lock, or ends with one, so it cannot be saved here.",
  ].filter(Boolean).join(" ");
}
