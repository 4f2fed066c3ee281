package io.ringhold.server.edge.kv;

import io.ringhold.api.v1.ClusterMapResponse;
import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.node.ServingNode;
import io.ringhold.server.raft.replica.Replica;
import java.util.List;

/// Builds the shard map by which clients route: nodes, replicas and leaders as known here.
final class ShardMaps {
  private ShardMaps() {}

  static ClusterMapResponse of(ServingNode node) {
    ClusterState state = node.view().state();
    ClusterMapResponse.Builder map =
        ClusterMapResponse.newBuilder().setCluster(state.cluster()).setEpoch(state.epoch());
    map.setClusterId(state.clusterId());
    state
        .belonging()
        .forEach(member ->
            map.addNodesBuilder().setName(member.name()).setAddress(member.grpcAddress()));
    if (state.sharding().wasSplit()) {
      map.addAllArcStarts(state.sharding().starts());
    }
    for (int shard = 0; shard < state.shards(); shard++) {
      ClusterMapResponse.Shard.Builder entry =
          map.addShardsBuilder().setShard(shard).addAllReplicas(state.nodesOf(shard));
      Replica here = node.raft().replica(shard);
      String leader = here == null ? null : here.leader();
      if (here != null && leader != null) {
        entry.setLeader(leader).setTerm(Math.max(0, here.term()));
      } else {
        entry.setGuessedLeader(guess(node, shard, entry.getReplicasList()));
      }
    }
    return map.build();
  }

  /// Guesses a shard's leader: the node that this one forwards writes to, or the preferred leader.
  private static String guess(ServingNode node, int shard, List<String> replicas) {
    return node.requests().forwardsTo(shard).or(() -> replicas.stream().findFirst()).orElse("");
  }
}
