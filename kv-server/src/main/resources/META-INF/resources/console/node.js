// One node: its addresses, disk, replicas, traffic and events.
import {get} from "./api.js";
import {TrafficCharts} from "./chart.js";
import {card, facts, html, muted, right, table, tile, update} from "./dom.js";
import {eventsOf, eventTable} from "./events.js";
import {dataBytes, nodeFigures, nodeState} from "./figures.js";
import {bytes, duration, number, shardName, words} from "./format.js";
import {LivePage} from "./live.js";
import {link} from "./place.js";

const EVENTS_SHOWN = 8;

export class NodePage extends LivePage {
  #title = html("h1");
  #above = html("div");
  #charts = new TrafficCharts();
  #below = html("div");
  #name;

  constructor() {
    super();
    this.append(this.#title, this.problem, this.#above, this.#charts.element, this.#below);
  }

  open(parameters) {
    this.#name = parameters.get("name") ?? "";
    this.#title.textContent = `Node ${this.#name}`;
    this.#show([], [], []);
  }

  async refresh() {
    const [health, stats] = await Promise.all([get("health"), get("stats?timeline=true&events=true")]);
    const members = health.map_confirmed ? (await get("cluster")).members : [];
    const node = health.nodes.find(one => one.node === this.#name);
    if (!node) throw new Error(`The cluster has no node “${this.#name}”. The page Cluster lists its nodes.`);
    const [member, status] = [members, stats.nodes].map(all => all.find(one => one.store_id === node.store_id));
    const about = card("About", facts({
      State: [nodeState(node), " ", node.why], Address: member?.grpc_address, "Raft address": member?.raft_address,
      Zone: member?.zone, Version: node.version, "Disk id": node.store_id,
    }));
    if (!status) return this.#show([about], [], []);
    this.#show([tiles(status), html("div", {class: "columns"}, about, card("Replicas", replicas(status)))], [status],
      [card("Events", eventTable(eventsOf([status]).slice(0, EVENTS_SHOWN)), muted(link("More events", "events", {text: node.node})))]);
  }

  #show(above, statuses, below) {
    update(this.#above, ...above);
    this.#charts.show(statuses);
    update(this.#below, ...below);
  }
}

function tiles(status) {
  const {uptime, leads, replicas, data, log} = nodeFigures(status);
  return html("div", {class: "tiles"},
    tile("Uptime", uptime, "since its last start"), tile("Replicas", replicas, `it leads ${leads}`),
    tile("Data", data, "in tables and memtables"), tile("Log", log, "of its Raft groups"),
    tile("Disk free", bytes(status.disk_free_bytes), `of ${bytes(status.disk_total_bytes)}`));
}

function replicas({replicas, available}) {
  const staleness = held => duration(Math.max(...held.map(replica => replica.staleness_ms)));
  return [
    table("Replicas", ["Shard", "Role", ...["Term", "Applied", "Tables", "Data", "Log"].map(right)],
      replicas.toSorted((a, b) => a.shard - b.shard).map(one => [
        shardName(one.shard), [words(one.role), one.problem && muted(one.problem)], number(one.term), number(one.applied_index),
        number(one.tables), bytes(dataBytes(one)), bytes(one.log_bytes),
      ])),
    available.length > 0 && table("Available replicas", ["Available keyspace", right("Replicas"), right("Compared with the others")],
      [...Map.groupBy(available, one => one.keyspace)].map(([name, held]) => [name, held.length, `${staleness(held)} ago`])),
  ];
}
