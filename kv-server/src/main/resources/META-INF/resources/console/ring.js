// The ring of key hashes: an arc for each shard, with a band for each replica in the colour of its node.
import {svg} from "./dom.js";

const COLOURS = 8;
const OUTER_RADIUS = 118;
const BANDS_WIDTH = 54;

export const colour = index => `colour-${index % COLOURS}`;

export function ring(cluster, health) {
  const names = health.nodes.map(node => node.node);
  const shards = cluster.shards.toSorted((a, b) => a.ring_start - b.ring_start);
  const width = BANDS_WIDTH / Math.max(3, ...shards.map(shard => shard.nodes.length));
  const arcs = shards.map(({shard, nodes, ring_start: start}, i) => {
    const length = (shards[i + 1]?.ring_start ?? 1) - start;
    const state = health.shards.find(one => one.shard === shard);
    const isLeader = node => node === state?.leader;
    const bands = nodes.toSorted((a, b) => isLeader(b) - isLeader(a)).map((node, depth) => {
      const answers = state?.replicas.some(replica => replica.node === node && replica.answers);
      const moves = cluster.moves.some(move => move.shard === shard && move.from_node === node && !move.ended_at_ms);
      return svg("circle", {
        class: `${colour(names.indexOf(node))} ${answers ? "" : "silent"} ${moves ? "moving" : ""}`,
        r: OUTER_RADIUS - depth * width,
        pathLength: 360,
        "stroke-width": width - 4,
        "stroke-dasharray": `${Math.max(length * 360 - 2, length * 180)} 360`,
        transform: `rotate(${start * 360 - 89})`,
      }, svg("title", {}, `shard ${shard} on ${node}`));
    });
    const angle = (start + length / 2) * 2 * Math.PI;
    return svg("g", {}, bands, length > 0.02 && svg("text", {x: 140 * Math.sin(angle), y: -140 * Math.cos(angle)}, shard));
  });
  return svg("svg", {class: "ring", viewBox: "-152 -152 304 304", role: "img", "aria-label": "The ring. The table of shards has the same facts."},
    arcs,
    svg("text", {y: -10, class: "large"}, shards.length),
    svg("text", {y: 18}, shards.length === 1 ? "shard" : "shards"));
}
