package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Split;
import io.ringhold.server.raft.group.ShardGroup;
import io.ringhold.server.shard.Command;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/// Maps the shards and store ids of the cluster document to Raft group ids and peer ids.
public final class RaftIds {
  private RaftIds() {}

  public static UUID idOf(String clusterId, int shard) {
    String name = shard == ShardGroup.META ? "/meta" : "/shard/" + shard;
    return UUID.nameUUIDFromBytes((clusterId + name).getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the log line with `shard=-1`, the meta group's number, replaced by `shard=meta`.
  public static String namingMeta(String line) {
    return line.replace("shard=" + ShardGroup.META + " ", "shard=meta ");
  }

  /// Returns a shard's Raft group without members, for a replica that learns them from the leader.
  public static ShardGroup joined(String clusterId, int shard) {
    return new ShardGroup(shard, idOf(clusterId, shard), List.of());
  }

  static Command.Split split(ClusterState state, Split split) {
    int child = split.child(state);
    return new Command.Split(
        state.epoch(),
        child,
        idOf(state.clusterId(), child),
        split.border(),
        state.storesOf(split.shard()).stream()
            .map(store -> peer(state, store))
            .map(voter -> new Command.Voter(voter.peerId(), voter.raftAddress()))
            .toList());
  }

  /// @throws IllegalStateException when the cluster never had that disk
  public static ShardGroup.Member peer(ClusterState state, String storeId) {
    Member member =
        state.store(storeId).orElseThrow(() -> new IllegalStateException("no disk " + storeId));
    return new ShardGroup.Member(member.name(), storeId, member.raftAddress());
  }

  public static String peerId(ClusterState state, String storeId) {
    return peer(state, storeId).peerId();
  }
}
