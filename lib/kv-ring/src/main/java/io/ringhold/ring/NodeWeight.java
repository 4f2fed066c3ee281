package io.ringhold.ring;

import java.util.List;

/// The bytes, load, replicas and leaderships that a node holds or hands over (negative: gets back).
///
/// @param load in requests a second
public record NodeWeight(long bytes, long load, int replicas, int leaders) {
  static final NodeWeight NONE = new NodeWeight(0, 0, 0, 0);

  /// Returns the totals of all shards that have a replica on a node.
  ///
  /// @param placement see [Placement#replicas]
  /// @param weights the weight of each shard, indexed by shard number
  public static NodeWeight on(
      String node, List<List<String>> placement, List<ShardWeight> weights) {
    NodeWeight all = NONE;
    for (int shard = 0; shard < placement.size(); shard++) {
      all = all.plus(ofShard(node, placement.get(shard), weights.get(shard)));
    }
    return all;
  }

  static NodeWeight ofShard(String node, List<String> replicas, ShardWeight weight) {
    return switch (replicas.indexOf(node)) {
      case -1 -> NONE;
      case 0 -> new NodeWeight(weight.bytes(), weight.leading(), 1, 1);
      default -> new NodeWeight(weight.bytes(), weight.following(), 1, 0);
    };
  }

  NodeWeight plus(NodeWeight more) {
    return new NodeWeight(
        bytes + more.bytes, load + more.load, replicas + more.replicas, leaders + more.leaders);
  }

  NodeWeight minus(NodeWeight less) {
    return new NodeWeight(
        bytes - less.bytes, load - less.load, replicas - less.replicas, leaders - less.leaders);
  }
}
