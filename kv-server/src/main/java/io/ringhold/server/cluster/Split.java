package io.ringhold.server.cluster;

import io.ringhold.ring.Arc;
import io.ringhold.server.cluster.NextStep.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// A shard that is being split. A new one takes the end of its arc; its replicas begin on the same
/// disks. One shard is split at a time, and it is not moved meanwhile.
///
/// @param border the first hash of the new shard
/// @param spreads whether others follow until there is a shard for each node, and then all replicas
///   are spread over the nodes
public record Split(int shard, long border, boolean spreads) {
  /// Splits a shard in two halves, and nothing else.
  static ClusterState half(ClusterState state, int shard) {
    long border = state.sharding().arcOf(shard).behind(1, 2);
    return state.splitting(new Split(shard, border, false));
  }

  /// How many shards a cluster needs: one for each node to lead. But one is enough as long as there
  /// are no more nodes than replicas: then every node has all data anyway, and few large shards are
  /// faster than many small ones.
  public static int shardsFor(int nodes, int replication) {
    return nodes <= replication ? 1 : nodes;
  }

  /// How many shards are missing.
  public static int missing(ClusterState state) {
    return state.allows(Feature.SPLITS)
        ? Math.max(0, shardsFor(state.active().size(), state.replication()) - state.shards())
        : 0;
  }

  /// Begins to make the shards that are missing. The borders are chosen so that in the end all are
  /// equally large; one that is no larger than that is halved.
  static ClusterState next(ClusterState from) {
    int shard = widest(from);
    Arc arc = from.sharding().arcOf(shard);
    int parts = Math.max(2, (int) Math.round(arc.share() * from.active().size()));
    return from.splitting(new Split(shard, arc.behind((parts + 1) / 2, parts), true));
  }

  private static int widest(ClusterState state) {
    return IntStream.range(0, state.shards())
        .boxed()
        .max(Comparator.comparingDouble(shard -> state.sharding().arcOf(shard).share()))
        .orElseThrow();
  }

  /// Number of the new shard, which the document does not have before the split is through.
  public int child(ClusterState state) {
    return state.shards();
  }

  /// Why it cannot go on yet; empty when its leader can be told to split it. A move that runs is
  /// waited for: each would fence the other's orders. No other begins meanwhile.
  public Optional<String> obstacle(ClusterState state, Group group) {
    if (state.moves().of(shard).anyMatch(Move::isRunning)) {
      return Optional.of("a move of the shard runs");
    }
    return switch (group) {
      case Group.Unknown(var why) -> Optional.of(why);
      case Group.Led led when led.changing() -> Optional.of("the voters are being changed");
      case Group.Led led ->
          new HashSet<>(led.voters()).equals(new HashSet<>(state.storesOf(shard)))
              ? Optional.empty()
              : Optional.of("its voters are not those of the placement yet");
    };
  }

  /// The document in which the new shard has its keys.
  public ClusterState done(ClusterState state, long nowMs) {
    List<List<String>> placement = new ArrayList<>(state.placement());
    placement.add(state.storesOf(shard));
    ClusterState done = state.withShards(placement, state.sharding().split(shard, border));
    if (!spreads) {
      return Leaders.spread(done).asOneChangeOf(state);
    }
    ClusterState more = missing(done) > 0 ? next(done) : Plans.planned(done, "rebalance", nowMs);
    return more.asOneChangeOf(state);
  }
}
