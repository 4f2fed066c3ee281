package io.ringhold.server.cluster;

import io.ringhold.ring.Arc;
import io.ringhold.ring.Node;
import io.ringhold.ring.Zones;
import io.ringhold.server.cluster.NextMoveStep.Group;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A shard split in progress. The new shard takes the end of the hash range, and its replicas start
/// on the same disks. One shard is split at a time, and it is not moved meanwhile.
///
/// @param border the first hash of the new shard
/// @param spreads whether more splits follow until no shard is [#missing], and then all replicas
///   are spread over the nodes
public record Split(int shard, long border, boolean spreads) {
  private static final double ROUNDING_ERROR = 1e-6;

  /// Begins to split a shard into two halves, with no further splits or moves afterwards.
  static ClusterState half(ClusterState state, int shard) {
    long border = state.sharding().arcOf(shard).behind(1, 2);
    return state.splitting(new Split(shard, border, false));
  }

  /// The fewest shards that give every node a replica (ADR 40). A shard has only so many replicas
  /// in one zone, so a zone that is larger than the others needs more shards.
  public static int shardsFor(List<Node> nodes, int replication) {
    if (nodes.size() <= replication) {
      return 1;
    }
    int largestZone =
        Collections.max(
            nodes.stream().collect(Collectors.toMap(Node::zone, _ -> 1, Integer::sum)).values());
    return Math.max(
        Math.ceilDiv(nodes.size(), replication),
        Math.ceilDiv(largestZone, Zones.replicasMax(nodes, replication)));
  }

  /// Returns how many shards a rebalance must add by splits, as the widest hash range limits the
  /// capacity. It splits until none exceeds 1/[#shardsFor] of the ring, or there is one per node.
  public static int missing(ClusterState state) {
    if (!state.allows(Feature.SPLITS)) {
      return 0;
    }
    int wanted = wanted(state);
    int parts =
        IntStream.range(0, state.shards())
            .map(shard -> parts(state.sharding().arcOf(shard), wanted))
            .sum();
    return Math.max(0, Math.min(parts, state.active().size()) - state.shards());
  }

  /// Begins a rebalance's next split, of the shard with the widest hash range. The border is chosen
  /// so that this split and later ones can cut that range into equal parts.
  static ClusterState next(ClusterState from) {
    int shard = widest(from);
    Arc arc = from.sharding().arcOf(shard);
    int parts = parts(arc, wanted(from));
    return from.splitting(new Split(shard, arc.behind((parts + 1) / 2, parts), true));
  }

  private static int wanted(ClusterState state) {
    return shardsFor(state.activeDisks(), state.replication());
  }

  /// Returns into how many parts to cut a hash range, so that none exceeds 1/`shards` of the ring.
  private static int parts(Arc arc, int shards) {
    return Math.max(1, (int) Math.ceil(arc.share() * shards - ROUNDING_ERROR));
  }

  private static int widest(ClusterState state) {
    return IntStream.range(0, state.shards())
        .boxed()
        .max(Comparator.comparingDouble(shard -> state.sharding().arcOf(shard).share()))
        .orElseThrow();
  }

  /// Returns the number of the new shard, which enters the document only when the split has ended.
  public int child(ClusterState state) {
    return state.shards();
  }

  /// Returns why the split must wait, or empty if it can go ahead. It waits for a running move of
  /// the shard, because the shard would refuse the requests of whichever has the older epoch.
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

  /// Returns the document after the split, in which the new shard owns its keys.
  public ClusterState done(ClusterState state, long nowMs) {
    List<List<String>> placement = new ArrayList<>(state.placement());
    placement.add(state.storesOf(shard));
    ClusterState done = state.withShards(placement, state.sharding().split(shard, border));
    if (!spreads) {
      return LeaderPlacement.withOwnLeader(done, child(state))
          .orElseGet(() -> LeaderPlacement.spread(done))
          .asOneChangeOf(state);
    }
    ClusterState more =
        missing(done) > 0 ? next(done) : RebalancePlanner.planned(done, "rebalance", nowMs);
    return more.asOneChangeOf(state);
  }
}
