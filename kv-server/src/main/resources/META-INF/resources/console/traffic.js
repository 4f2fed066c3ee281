// Throughput, latency and errors. The rates in the tables are the differences between two reports of totals.
import {get} from "./api.js";
import {TrafficCharts} from "./chart.js";
import {badge, card, code, html, muted, right, table, update} from "./dom.js";
import {dataBytes} from "./figures.js";
import {bytes, moment, number, shardName, sum} from "./format.js";
import {LivePage} from "./live.js";
import {nodeLink} from "./place.js";

export class TrafficPage extends LivePage {
  #charts = new TrafficCharts();
  #tables = html("div");
  #before = [];

  constructor() {
    super();
    this.append(html("h1", {}, "Traffic"), this.problem, this.#charts.element, this.#tables);
  }

  async refresh() {
    const reports = (await get("stats?timeline=true")).nodes;
    const nodes = reports.map(node => ({...node, ...rates(node, this.#before.find(old => old.store_id === node.store_id))}));
    this.#before = reports;
    this.#charts.show(reports);
    update(this.#tables,
      html("div", {class: "pair"}, card("Nodes", nodeTable(nodes)), card("Shards", shardTable(nodes))),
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
  const inLastHour = ({timeline}) => timeline && sum(timeline.steps.map(step => step.operations));
  return table("Nodes", ["Node", ...["Requests/s", "Mean ms", "Errors/s", "Requests, last hour"].map(right)], nodes.map(node => [
    nodeLink(node.node), number(node.operations), number(node.latency, 1), number(node.errors, 1), number(inLastHour(node)),
  ]));
}

function shardTable(nodes) {
  const leaders = nodes.flatMap(node => node.replicas).filter(({role, shard}) => role === "LEADER" && shard >= 0);
  const lag = leader => Math.max(0, ...leader.peers.map(peer => leader.committed_index - peer.match_index));
  return table("Shards", ["Shard", "Leader", ...["Keys written/s", "Lag in entries", "Data"].map(right)],
    leaders.sort((a, b) => a.shard - b.shard).map(leader => [
      shardName(leader.shard), leader.leader, number(leader.writes), number(lag(leader)), bytes(dataBytes(leader)),
    ]));
}

function reason({outcome}) {
  if (outcome === "ok") return badge("warn", "slow");
  return outcome === "CONDITION_FAILED" ? `${outcome} (not an error)` : badge("bad", outcome);
}

function failures(nodes) {
  const all = nodes.flatMap(({node, traffic}) => (traffic?.slow_or_failed ?? []).map(operation => ({node, ...operation})));
  if (all.length === 0) return muted("No request has failed or taken more than 250 ms.");
  return [
    muted("For each node, request and reason: the last one that failed or took more than 250 ms. Only administrators see keys and statements."),
    table("Slow and failed requests", ["Time", "Node", "Request", "Key or statement", "Reason", right("Took")],
      all.sort((a, b) => b.ended_at_ms - a.ended_at_ms).map(one => [
        moment(one.ended_at_ms), one.node, one.verb, one.subject ? code(one.subject) : "–",
        reason(one), `${number(one.took_ms)} ms`,
      ])),
  ];
}
