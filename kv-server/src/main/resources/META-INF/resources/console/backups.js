// What the nodes have seen of backups. A backup is made by a client, so only its repository knows whether it is complete.
import {get} from "./api.js";
import {card, code, html, muted, table, update} from "./dom.js";
import {moment, shardName} from "./format.js";
import {LivePage} from "./live.js";
import {nodeLink} from "./place.js";

// What `kv backup follow` reports while it knows no moment that can be restored.
const NOTHING_RESTORABLE_MS = 1;

function progressOfLog(archivedAtMs) {
  if (archivedAtMs === 0) return " has not reported since the nodes started.";
  if (archivedAtMs === NOTHING_RESTORABLE_MS) return " has reported that nothing new can be restored: its log continues no backup. It makes one while it runs.";
  return ` has stored all changes before ${moment(archivedAtMs)}. It has reported no later moment that can be restored.`;
}

export class BackupsPage extends LivePage {
  #content = html("div");

  constructor() {
    super();
    this.append(html("h1", {}, "Backups"), this.problem, this.#content);
  }

  async refresh() {
    const [health, {nodes}] = await Promise.all([get("health"), get("stats")]);
    const archivedAtMs = Math.max(0, ...nodes.map(node => node.archived_at_ms));
    const reads = nodes.flatMap(({node, backup_began_at_ms}) => backup_began_at_ms.map(({key, value}) => ({node, shard: key, atMs: value})));
    reads.sort((a, b) => b.atMs - a.atMs);
    const row = ({shard}) => {
      const last = reads.find(read => read.shard === shard);
      return [shardName(shard), last ? moment(last.atMs) : "none seen", last ? nodeLink(last.node) : "–"];
    };
    update(this.#content,
      card("Log of changes", html("p", {}, code("kv backup follow"), progressOfLog(archivedAtMs))),
      card("Backups since the nodes started",
        table("Backups", ["Shard", "Last backup began", "Read from"], health.shards.filter(({shard}) => shard >= 0).map(row)),
        muted("The cluster does not learn whether a backup was completed. ", code("kv backup list"), " shows those that were.")));
  }
}
