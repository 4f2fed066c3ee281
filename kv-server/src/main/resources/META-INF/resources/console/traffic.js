// Throughput, latency, errors and disks. Nodes report totals; the rates are the differences between two reports.
import {get} from "./api.js";
import {Chart} from "./chart.js";
import {badge, card, html, muted, table, update} from "./dom.js";
import {bytes, number, replicaBytes, shardName} from "./format.js";
import {LivePage} from "./live.js";

export class TrafficPage extends LivePage {
  #charts = {
    operations: new Chart("Requests per second"),
    latency: new Chart("Mean latency in ms"),
    errors: new Chart("Errors per second"),
  };
  #tables = html("div");
  #before = [];

  constructor() {
    super();
    const charts = html("div", {class: "charts"}, Object.values(this.#charts).map(chart => chart.element));
    this.append(html("h1", {}, "Traffic"), this.problem, charts, this.#tables);
  }

  async refresh() {
    const reports = (await get("stats")).nodes;
    const nodes = reports.map(node => ({...node, ...rates(node, this.#before.find(old => old.store_id === node.store_id))}));
    this.#before = reports;
    for (const [rate, chart] of Object.entries(this.#charts)) {
      chart.add(new Map(nodes.map(node => [node.node, node[rate]])));
    }
    update(this.#tables,
      html("div", {class: "charts"}, card("Nodes", nodeTable(nodes)), card("Shards", shardTable(nodes))),
      card("Slow and failed requests", failures(nodes)));
  }
}

function rates(now, before) {
  const seconds = (now.uptime_ms - before?.uptime_ms) / 1000;
  const growth = total => now.traffic?.[total] - before?.traffic?.[total];
  if (!(seconds > 0 && growth("operations") >= 0)) return {}; // the node is new, or has restarted
  const writes = ({shard, last_sequence}) => {
    const old = before.replicas.find(replica => replica.shard === shard);
    return old && (last_sequence - old.last_sequence) / seconds;
  };
  return {
    operations: growth("operations") / seconds,
    errors: growth("errors") / seconds,
    latency: growth("operations") ? growth("took_ms") / growth("operations") : null,
    replicas: now.replicas.map(replica => ({...replica, writes: writes(replica)})),
  };
}

function nodeTable(nodes) {
  return table("Nodes", ["Node", "Requests/s", "Mean ms", "Errors/s", "On disk", "Free"], nodes.map(node => [
    node.node, number(node.operations), number(node.latency, 1), number(node.errors, 1),
    bytes(node.replicas.reduce((sum, replica) => sum + replicaBytes(replica), 0)), bytes(node.disk_free_bytes),
  ]));
}

function shardTable(nodes) {
  const leaders = nodes.flatMap(node => node.replicas).filter(({role, shard}) => role === "LEADER" && shard >= 0);
  const lag = leader => Math.max(0, ...leader.peers.map(peer => leader.committed_index - peer.match_index));
  return table("Shards", ["Shard", "Leader", "Keys written/s", "Lag in entries", "On disk"],
    leaders.sort((a, b) => a.shard - b.shard).map(leader => [
      shardName(leader.shard), leader.leader, number(leader.writes), number(lag(leader)), bytes(replicaBytes(leader)),
    ]));
}

function failures(nodes) {
  const all = nodes.flatMap(({node, traffic}) => (traffic?.slow_or_failed ?? []).map(operation => ({node, ...operation})));
  if (all.length === 0) return muted("No request has failed or taken more than 250 ms.");
  return [
    muted("For each node, request and reason: the last one that failed or took more than 250 ms."),
    table("Slow and failed requests", ["Time", "Node", "Request", "Reason", "Took"],
      all.sort((a, b) => b.ended_at_ms - a.ended_at_ms).map(one => [
        new Date(one.ended_at_ms).toLocaleString(), one.node, one.verb,
        one.outcome === "ok" ? badge("warn", "slow") : badge("bad", one.outcome), `${number(one.took_ms)} ms`,
      ])),
  ];
}
