// Reads and writes one key of either kind of keyspace. An entry is what a read has found, or null if the key does not exist.
import {call, get, url, utf8} from "./api.js";
import {named, parts} from "./format.js";

const CONTEXT = "Ringhold-Context";

/** An entry has `values`, which are bytes, and either the `tag` of a STRONG keyspace or the `context` of an AVAILABLE one. */
export async function read({keyspace, key}) {
  const response = await call("GET", url("kv/", {keyspace, key})).catch(error => {
    if (error.reason !== "NOT_FOUND") throw error;
  });
  if (!response) return null;
  const body = new Uint8Array(await response.arrayBuffer());
  const context = response.headers.get(CONTEXT);
  if (context) {
    // Siblings and sets come as a list that begins with the context, which no stored value can know.
    const json = new TextDecoder().decode(body);
    if (!json.startsWith(`{"context":"${context}"`)) return {context, values: [body]};
    return {context, values: parts(parts(json).values).map(parts).map(listedValue), isSet: response.ok};
  }
  // Only a scan tells whether a key is a lease, or is attached to one.
  const {entries} = await get(url("kv/range", {keyspace, from: key, to: [...key, 0], keys_only: "true"}));
  return {
    values: [body], isLeased: entries[0]?.leased,
    tag: response.headers.get("ETag").replace("W/", ""), // a proxy that compresses makes it weak
    expiresAtMs: Number(response.headers.get("Ringhold-Expires-At-Ms")),
  };
}

function listedValue({value, value_base64}) {
  if (value_base64) return named(undefined, JSON.parse(value_base64)).bytes;
  return utf8(value.startsWith('"') ? JSON.parse(value) : value);
}

/** Puts a `value`, or deletes the key if there is none. Returns false, and changes nothing, if the entry is no longer `seen`. */
export async function writeIfUnchanged({keyspace, key}, seen, {value, ttl}) {
  const send = headers => call(value ? "PUT" : "DELETE", url("kv/", {keyspace, key, ttl}), value, headers);
  if (!seen?.context) {
    // nginx repeats a PUT or DELETE whose node has died. Without the key, the repetition would report a conflict with itself.
    const once = {"Idempotency-Key": crypto.getRandomValues(new Uint32Array(4)).join("-")};
    try {
      await send({...once, ...(seen ? {"If-Match": seen.tag} : {"If-None-Match": "*"})});
      return true;
    } catch (error) {
      if (error.reason === "CONDITION_FAILED") return false;
      if (error.reason !== "WRONG_MODE" || seen) throw error;
    }
  }
  // An AVAILABLE keyspace has no conditions, so a read comes first. Its policy decides about a write that falls between the two.
  if ((await read({keyspace, key}))?.context !== seen?.context) return false;
  await send(seen && {[CONTEXT]: seen.context});
  return true;
}

/** Whether an entry holds just this value, or does not exist if there is no value. */
export function holds(entry, value) {
  if (!entry || !value) return !entry && !value;
  const [only, ...others] = entry.values;
  return others.length === 0 && only.length === value.length && only.every((byte, i) => byte === value[i]);
}
