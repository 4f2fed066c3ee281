package io.ringhold.server.cluster;

import io.ringhold.ring.WeightPlanner;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The second stage of a rebalance, once the replica counts are even: it splits a hot shard, or
/// evens out bytes and request load between the nodes.
///
/// @param next the document that carries out the plan
/// @param note an explanation for people; empty if the load is as even as it can be
public record LoadRebalancePlan(ClusterState next, String note) {
  public static LoadRebalancePlan of(ShardLoads loads, long nowMs) {
    ClusterState state = loads.state();
    // Every rebalance raises the epoch, even one that finds nothing to do.
    ClusterState same = state.asOneChangeOf(state);
    Optional<String> obstacle = loads.obstacle();
    if (obstacle.isPresent()) {
      return new LoadRebalancePlan(
          same, "bytes and load are not compared now, because " + obstacle.get());
    }
    for (HotShardSplitPolicy.Verdict hot : HotShardSplitPolicy.of(loads, nowMs)) {
      if (hot.splitting() instanceof ClusterState splitting) {
        return new LoadRebalancePlan(
            splitting, "shard %d is %s".formatted(hot.shard(), hot.words()));
      }
    }
    ClusterState spread = LeaderPlacement.spread(state);
    List<List<String>> even =
        WeightPlanner.even(spread.placement(), state.activeDisks(), loads.weights(), loads.room());
    ClusterState next = towards(spread, even, nowMs);
    if (next.moves().open().isEmpty()) {
      spread = withSharedLeadersOf(state, spread);
      next = withSharedLeadersOf(state, next);
    }
    return next.placement().equals(spread.placement()) && next.moves().open().isEmpty()
        ? new LoadRebalancePlan(same, "")
        : new LoadRebalancePlan(
            next.asOneChangeOf(state), "some nodes have far more bytes or load than others");
  }

  /// Returns `planned`, in which shards that have one leader in `before` keep it. A rebalance and
  /// the [SharedLeaderPolicy] would otherwise undo each other's changes for ever.
  private static ClusterState withSharedLeadersOf(ClusterState before, ClusterState planned) {
    ClusterState next = planned;
    for (ColocatedShards group : ColocatedShards.of(before)) {
      if (group.haveOneLeader()) {
        for (int shard : group.shards()) {
          next = next.withStoresOf(shard, before.storesOf(shard));
        }
      }
    }
    return next;
  }

  /// Returns how many shards have another preferred leader in this plan than in `before`.
  public int leaders(ClusterState before) {
    return (int)
        IntStream.range(0, before.shards())
            .filter(at -> !before.storesOf(at).getFirst().equals(next.storesOf(at).getFirst()))
            .count();
  }

  private static ClusterState towards(ClusterState state, List<List<String>> even, long nowMs) {
    ClusterState next = state;
    for (int shard = 0; shard < even.size(); shard++) {
      List<String> has = state.storesOf(shard);
      List<String> shall = even.get(shard);
      String to = shall.stream().filter(store -> !has.contains(store)).findAny().orElse(null);
      if (to != null) {
        String from = has.get(shall.indexOf(to));
        Move move = Move.planned(next.nextId(), shard, from, to, "bytes and load", nowMs);
        next = next.withPlanned(List.of(move));
      } else if (!has.equals(shall)) {
        next = next.withStoresOf(shard, shall);
      }
    }
    return next;
  }
}
