package io.ringhold.ring;

import java.util.Collections;
import java.util.List;

/// Decides which nodes hold which shard.
///
/// The plan depends on the set of nodes and the previous plan alone, not on the order of the nodes,
/// a clock or chance, so that every node that computes it gets the same one.
///
/// Every method throws an [IllegalArgumentException] that says why if there are fewer nodes than
/// replicas wanted, or two nodes of one name.
public final class PlacementPlanner {
  private PlacementPlanner() {}

  public static Placement plan(List<Node> nodes, int shards, int replication) {
    return replan(new Placement(0, unplaced(shards)), nodes, replication);
  }

  /// Returns a balanced placement after nodes have joined or left. Replicas stay where they are
  /// unless zones or balance require a move. Returns `previous` itself if nothing changes.
  public static Placement replan(Placement previous, List<Node> nodes, int replication) {
    Zones.requireEnough(nodes, replication);
    if (nodes.stream().map(Node::name).distinct().count() < nodes.size()) {
      throw new IllegalArgumentException("two nodes have the same name: " + nodes);
    }
    var builder = new PlacementBuilder(nodes, previous.replicas().size(), replication);
    builder.keep(previous.replicas());
    builder.fill();
    builder.level();
    var replicas = PreferredLeaders.first(builder.replicas());
    return replicas.equals(previous.replicas())
        ? previous
        : new Placement(previous.epoch() + 1, replicas);
  }

  private static List<List<String>> unplaced(int shards) {
    return Collections.nCopies(Sharding.equal(shards).shards(), List.of());
  }
}
