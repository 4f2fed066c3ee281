// Each keyspace with its size, quota and limits.
import {get} from "./api.js";
import {badge, html, muted, panel, right, table, update} from "./dom.js";
import {accuracy, dataSize, keyCount} from "./figures.js";
import {bytes, counted, words} from "./format.js";
import {LivePage} from "./live.js";
import {link} from "./place.js";

const COLUMNS = ["Keyspace", "Mode", right("Keys"), right("Data size"), "Accuracy", "Quota", right("Key limit"), right("Value limit")];

export class KeyspacesPage extends LivePage {
  #content = panel();

  constructor() {
    super();
    this.append(html("h1", {}, "Keyspaces"), this.problem, this.#content);
  }

  async refresh() {
    const [{keyspaces}, contents] = await Promise.all([get("keyspaces"), get("contents")]);
    const amountOf = name => contents.keyspaces.find(one => one.keyspace === name)?.amount;
    update(this.#content,
      table("Keyspaces", COLUMNS, keyspaces.map(keyspace => row(keyspace, amountOf(keyspace.name)))),
      muted("The data size is that of keys and values: one copy, not compressed."));
  }
}

function row({name, available, quota, full, key_bytes_max, value_bytes_max}, amount) {
  const limits = [quota.bytes && bytes(quota.bytes), quota.keys && counted(quota.keys, "key")].filter(Boolean);
  return [
    link(name, "keys", {keyspace: name}), available ? mode(available) : "strong",
    keyCount(amount), dataSize(amount), amount ? accuracy(amount) : "–",
    [limits.join(" or ") || "none", " ", full && badge("bad", "full")], bytes(key_bytes_max), bytes(value_bytes_max),
  ];
}

const mode = ({policy, quorums: {n, r, w}}) => `available: ${words(policy)}, N${n} R${r} W${w}`;
