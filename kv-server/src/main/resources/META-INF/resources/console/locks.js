// The leases that are held now.
import {get} from "./api.js";
import {code, muted, notice, panel, right, table} from "./dom.js";
import {duration, named, number, shardName} from "./format.js";
import {AdminPage} from "./live.js";
import {link} from "./place.js";

const COLUMNS = ["Lock", "Keyspace", "Holder", ...["Token", "Lasts without renewal", "Attached keys"].map(right)];

export class LocksPage extends AdminPage {
  constructor() {
    super("Locks");
  }

  async load() {
    const {locks, total, shards} = await get("locks");
    const silent = (await get("health")).shards.map(({shard}) => shard).filter(shard => shard >= 0 && !shards.includes(shard));
    return [panel(
      silent.length > 0 && notice(`Locks may be missing: no leader answered for ${silent.map(shardName).join(", ")}.`),
      locks.length ? table("Locks", COLUMNS, locks.map(row)) : muted("No lock was found. ", code("kv lock"), " takes one."),
      total > locks.length && muted(`The first ${locks.length} of ${number(total)}.`))];
  }
}

const row = ({keyspace, key, key_base64, holder, holder_base64, token, ttl_ms, attached_keys}) => [
  link(code(named(key, key_base64).name), "keys", {keyspace, prefix: key, key, key_base64}), keyspace,
  code(named(holder, holder_base64).name), token, duration(ttl_ms), number(attached_keys),
];
