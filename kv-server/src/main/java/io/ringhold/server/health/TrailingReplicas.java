package io.ringhold.server.health;

import io.ringhold.server.cluster.ClusterState;
import io.ringhold.server.cluster.Member;
import io.ringhold.server.cluster.Move;
import io.ringhold.server.raft.group.ReplicaReport;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds the shards that count on this node, and that it could not carry yet. The node is not ready
/// while there are any, so a disruption budget lets no other pod go.
final class TrailingReplicas {
  /// The shards whose replica fell behind and has not been seen up to date since. They are kept
  /// because a replica is closed while it installs a copy, and the node must stay unready then.
  private final Set<Integer> trailing = new HashSet<>();

  /// Returns the shards placed on this disk, except quarantined ones, whose replica has trailed its
  /// leader and has not been current since. `open` has the reports of the open replicas.
  synchronized Set<Integer> update(
      ClusterState state, String storeId, List<ReplicaReport> open, Set<Integer> quarantined) {
    for (ReplicaReport replica : open) {
      if (replica.trailsLeader()) {
        trailing.add(replica.shard());
      } else if (replica.lag().isCurrent()) {
        trailing.remove(replica.shard());
      }
    }
    trailing.removeIf(shard -> quarantined.contains(shard) || !state.isPlaced(shard, storeId));
    return Set.copyOf(trailing);
  }

  /// Returns the shards that this disk must still copy because it replaces its node's lost disk.
  /// Other moves do not count: all nodes may receive one at once, and would all be unready.
  static List<Integer> toRebuild(ClusterState state, String storeId) {
    String name = state.nameOf(storeId);
    return state.moves().open().stream()
        .filter(move -> storeId.equals(move.to()) && !state.isPlaced(move.shard(), storeId))
        .filter(move ->
            move.from() instanceof String lost
                && state.has(lost, Member.State.REMOVED)
                && state.nameOf(lost).equals(name))
        .map(Move::shard)
        .toList();
  }
}
