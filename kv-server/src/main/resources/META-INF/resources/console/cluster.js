// Health, sizes, the ring, nodes, shards, transactions and moves.
import {call, get} from "./api.js";
import {badge, button, card, html, muted, problemLine, report, right, table, tile, update} from "./dom.js";
import {accuracy, dataSize, keyCount, nodeFigures, nodeState} from "./figures.js";
import {bytes, duration, number, shardName, sum, words} from "./format.js";
import {LivePage} from "./live.js";
import {nodeLink} from "./place.js";
import {colour, ring} from "./ring.js";

const MOVES_SHOWN = 10;
const NODE_COLUMNS = ["Node", "Address", "State", "Zone", "Version", ...["Uptime", "Leads", "Replicas", "Data", "Log", "Disk free", "Action"].map(right)];
const TRANSACTION_COLUMNS = ["Shard", ...["Conflicts", "Intents", "Oldest intent"].map(right)];
const TONES = {WHOLE: "good", AT_RISK: "warn", UNAVAILABLE: "bad", UNKNOWN: "bad"};
const SUMMARIES = {
  WHOLE: "Every shard has all of its replicas.",
  AT_RISK: "The cluster works, but some shards lack a replica.",
  UNAVAILABLE: "Some shards have no majority, and take no writes.",
  UNKNOWN: "Too few nodes answer to tell the state of all shards.",
};

export class ClusterPage extends LivePage {
  #refusal = problemLine();
  #content = html("div");
  #cluster = {cluster: "", members: [], shards: [], moves: []};

  constructor() {
    super();
    this.append(html("h1", {}, "Cluster"), this.problem, this.#refusal, this.#content);
  }

  async refresh() {
    const health = await get("health"); // alone, so that a wrong password is sent only once
    const [stats, {total}] = await Promise.all(["stats?transactions=true", "contents"].map(get));
    // Without a majority there is no description, and that is when the health matters most.
    if (health.map_confirmed) this.#cluster = await get("cluster");
    const cluster = this.#cluster;
    update(this.#content,
      html("div", {class: `summary ${TONES[health.level]}`, role: "status"},
        html("strong", {}, SUMMARIES[health.level]), health.advice.map(advice => html("p", {}, advice))),
      tiles(health, stats.nodes, total),
      card("Nodes", table("Nodes", NODE_COLUMNS,
        health.nodes.map((node, i) => this.#node(node, i, stats.nodes.find(one => one.store_id === node.store_id))))),
      html("div", {class: "columns"},
        card(`Ring ${cluster.cluster && `of “${cluster.cluster}”`}`, cluster.shards.length > 0 && ring(cluster, health),
          muted("Each arc is a shard, and each band a replica. The leader is the outer band. A pale replica does not answer.")),
        html("div", {},
          card("Shards", table("Shards", ["Shard", "State", "Leader", "Replicas", "Note"], health.shards.map(shardRow))),
          card("Transactions", table("Transactions", TRANSACTION_COLUMNS,
            health.shards.filter(({shard}) => shard >= 0).map(shard => transactionRow(shard, stats.nodes))),
          muted("An intent is a key that an unfinished transaction holds. A conflict is a write that had to wait for one.")),
          card(cluster.moves_paused ? "Moves (paused)" : "Moves", moves(cluster)))));
  }

  #node(node, index, status) {
    const {uptime, leads, replicas, data, log, free} = status ? nodeFigures(status) : {};
    const member = this.#cluster.members.find(one => one.store_id === node.store_id);
    const verb = {ACTIVE: "Drain", DRAINING: "Undrain"}[node.state];
    return [
      html("span", {class: `dot ${colour(index)}`}, nodeLink(node.node)), member?.grpc_address ?? "–",
      html("span", {title: node.why}, nodeState(node)),
      member?.zone || "–", node.version, ...[uptime, leads, replicas, data, log, free].map(figure => figure ?? "–"),
      verb ? button(verb, () => this.#change(verb, node.node), {"aria-label": `${verb} ${node.node}`}) : "",
    ];
  }

  #change(verb, name) {
    if (verb === "Drain" && !confirm(`Move all replicas off ${name}? The cluster keeps serving meanwhile.`)) return;
    report(this.#refusal, () => call(verb === "Drain" ? "PUT" : "DELETE", `drains/${encodeURIComponent(name)}`));
  }
}

function tiles(health, statuses, total) {
  const ready = statuses.filter(status => status.ready);
  // Not a sum: nodes may share a disk, and the fullest one refuses writes first.
  const [fullest] = ready.toSorted((a, b) => a.disk_free_bytes - b.disk_free_bytes);
  const uptimes = ready.map(status => status.uptime_ms);
  return html("div", {class: "tiles"},
    tile("Keys", keyCount(total), accuracy(total)),
    tile("Data size", dataSize(total), "keys and values, one copy"),
    tile("Nodes ready", `${ready.length} of ${health.nodes.length}`, `${statuses.length} answering`),
    ready.length > 0 && [
      tile("Disk free", bytes(fullest.disk_free_bytes), `of ${bytes(fullest.disk_total_bytes)}, on the fullest node`),
      tile("Uptime", duration(Math.max(...uptimes)), `last start of a node ${duration(Math.min(...uptimes))} ago`),
    ]);
}

function shardRow({shard, level, leader, replicas, why}) {
  const nodes = replicas.map(replica => replica.node).sort().join(", ");
  return [shardName(shard), badge(TONES[level], words(level)), leader || "none", nodes, muted(why)];
}

/** Only the leader is sure to be current, but each replica has counted the conflicts of the time when it led. */
function transactionRow({shard, leader}, statuses) {
  const report = status => status.replicas.find(replica => replica.shard === shard)?.transactions;
  const reports = statuses.map(report).filter(Boolean);
  const [current] = statuses.filter(status => status.node === leader).map(report);
  return [
    shardName(shard), reports.length > 0 ? number(sum(reports.map(one => one.conflicts))) : "–",
    number(current?.intents), current?.intents > 0 ? duration(current.oldest_intent_ms) : "–",
  ];
}

function moves(cluster) {
  if (cluster.moves.length === 0) return muted(cluster.splits ? "A shard is being split." : "No replica is moving.");
  const progress = ({bytes_done: value, bytes_total: max}) => [
    html("progress", {value, max, "aria-label": "Copied"}), ` of ${bytes(max)}`];
  return table("Moves", ["Shard", "From", "To", "Phase", "Reason", "Progress"],
    cluster.moves.slice(0, MOVES_SHOWN).map(move => [
      shardName(move.shard), move.from_node || "–", move.to_node || "–", words(move.phase), move.reason,
      move.phase === "COPYING" && move.bytes_total ? progress(move) : muted(move.note),
    ]));
}
