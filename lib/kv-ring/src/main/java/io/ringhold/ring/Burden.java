package io.ringhold.ring;

import java.util.List;

/// The bytes, load, replicas and leaderships that a node holds or hands over (negative: gets back).
///
/// @param load in requests a second
public record Burden(long bytes, long load, int replicas, int leaders) {
  static final Burden NONE = new Burden(0, 0, 0, 0);

  /// Returns the totals of all shards that have a replica on a node.
  ///
  /// @param placement see [Placement#replicas]
  /// @param weights the weight of each shard, indexed by shard number
  public static Burden on(String node, List<List<String>> placement, List<ShardWeight> weights) {
    Burden all = NONE;
    for (int shard = 0; shard < placement.size(); shard++) {
      all = all.plus(ofShard(node, placement.get(shard), weights.get(shard)));
    }
    return all;
  }

  static Burden ofShard(String node, List<String> replicas, ShardWeight weight) {
    return switch (replicas.indexOf(node)) {
      case -1 -> NONE;
      case 0 -> new Burden(weight.bytes(), weight.leading(), 1, 1);
      default -> new Burden(weight.bytes(), weight.following(), 1, 0);
    };
  }

  Burden plus(Burden more) {
    return new Burden(
        bytes + more.bytes, load + more.load, replicas + more.replicas, leaders + more.leaders);
  }

  Burden minus(Burden less) {
    return new Burden(
        bytes - less.bytes, load - less.load, replicas - less.replicas, leaders - less.leaders);
  }
}
