package io.ringhold.server.edge.kv;

import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.api.v1.MapResponse;
import io.ringhold.ring.Sharding;
import java.util.List;
import java.util.stream.IntStream;

/// Builds the shard map for old clients that call the deprecated `Kv/Map`.
///
/// Its callers know nothing of splits: they cut the ring into as many equal arcs as the answer has
/// entries. So the map has enough entries for each arc to lie in one shard.
final class LegacyShardMap {
  private static final int ARCS_MAX = 4096;

  /// The tolerance when a shard's first hash is compared with an even division of the hash ring.
  private static final long ROUNDING = 1L << 24;

  private LegacyShardMap() {}

  static MapResponse of(ClusterMapResponse map) {
    var answer = MapResponse.newBuilder().setCluster(map.getCluster()).setEpoch(map.getEpoch());
    answer.setClusterId(map.getClusterId());
    for (var node : map.getNodesList()) {
      answer.addNodesBuilder().setName(node.getName()).setAddress(node.getAddress());
    }
    List<Long> starts =
        map.getArcStartsCount() > 0
            ? map.getArcStartsList()
            : Sharding.equal(map.getShardsCount()).starts();
    var fitting =
        IntStream.rangeClosed(starts.size(), Math.max(ARCS_MAX, starts.size()))
            .filter(arcs -> starts.stream().allMatch(start -> isBorder(start, arcs)))
            .findFirst();
    int arcs = fitting.orElse(starts.size());
    Sharding sharding = Sharding.of(starts);
    Sharding equal = Sharding.equal(arcs);
    for (int arc = 0; arc < arcs; arc++) {
      var shard = map.getShards(sharding.shardAt(equal.arcOf(arc).behind(1, 2)));
      var entry = answer.addShardsBuilder().setShard(shard.getShard());
      entry.addAllReplicas(shard.getReplicasList());
      // A client that knows no leader lets the nodes forward its requests, which is always right.
      if (fitting.isPresent()) {
        entry.setLeader(shard.getLeader()).setTerm(shard.getTerm());
      }
    }
    return answer.build();
  }

  /// Whether a hash is a border of `arcs` equal parts of the ring: `hash * arcs` wraps to about 0.
  private static boolean isBorder(long hash, int arcs) {
    long rest = hash * arcs;
    return -ROUNDING < rest && rest < ROUNDING;
  }
}
