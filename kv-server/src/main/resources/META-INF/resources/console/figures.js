// The numbers that `kv status` prints too, worked out in the same way.
import {badge} from "./dom.js";
import {bytes, duration, number, sum, words} from "./format.js";

const QUALIFIERS = {EXACT: "", ESTIMATE: "about ", PARTIAL: "at least "};

export const keyCount = amount => (amount ? QUALIFIERS[amount.accuracy] + number(amount.keys) : "–");
export const dataSize = amount => (amount ? QUALIFIERS[amount.accuracy] + bytes(amount.bytes) : "–");
export const accuracy = amount => ({
  EXACT: "exact count",
  ESTIMATE: `an estimate, counted ${duration(amount.age_ms)} ago`,
  PARTIAL: "not all shards are counted yet",
})[amount.accuracy];

export const dataBytes = replica => replica.table_bytes + replica.memtable_bytes;

export function nodeFigures(status) {
  const shards = status.replicas.filter(({shard}) => shard >= 0);
  return {
    uptime: duration(status.uptime_ms),
    leads: shards.filter(({role}) => role === "LEADER").length,
    replicas: shards.length,
    data: bytes(sum(status.replicas.map(dataBytes))),
    log: bytes(sum(status.replicas.map(replica => replica.log_bytes))),
    free: `${bytes(status.disk_free_bytes)} of ${bytes(status.disk_total_bytes)}`,
  };
}

/** @param node from the cluster's health */
export function nodeState(node) {
  if (!node.answers) return badge("bad", "no answer");
  if (node.state === "DRAINING" && node.replicas === 0) return badge("warn", "drained");
  if (node.state !== "ACTIVE") return badge("warn", words(node.state));
  return node.ready ? badge("good", "ready") : badge("warn", "not ready");
}
