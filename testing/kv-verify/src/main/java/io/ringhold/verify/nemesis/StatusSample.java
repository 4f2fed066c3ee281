package io.ringhold.verify.nemesis;

import io.ringhold.client.ClusterState;
import io.ringhold.client.Move;
import io.ringhold.client.NodeStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The cluster state and the node statuses from one poll of [StallSampler].
///
/// @param nodes the status of each node that responded and that no fault touched, by name
record StatusSample(ClusterState state, Map<String, NodeStatus> nodes) {
  Map<String, NodeStatus.Replica> replicas(int shard) {
    Map<String, NodeStatus.Replica> replicas = new HashMap<>();
    nodes.forEach((name, node) ->
        node.replicas().stream()
            .filter(replica -> replica.shard() == shard)
            .forEach(replica -> replicas.put(name, replica)));
    return replicas;
  }

  Optional<NodeStatus.Replica> leader(int shard) {
    return replicas(shard).values().stream()
        .filter(replica -> replica.role() == NodeStatus.Role.LEADER)
        .max(Comparator.comparingLong(NodeStatus.Replica::term));
  }

  /// Sums the bytes copied by all unfinished moves to a node, as one move may wait for another.
  long bytesCopiedTo(@Nullable String node) {
    return state.unfinishedMoves().stream()
        .filter(move -> Objects.equals(move.to(), node))
        .mapToLong(Move::bytesDone)
        .sum();
  }

  /// Whether nothing hinders a replica move: moves are not paused, all nodes that it needs answer
  /// with their registered disks, and none of the shard's remaining replicas is quarantined.
  boolean allows(Move move) {
    Set<String> needed = new HashSet<>(state.metaVoters());
    state.shards().stream()
        .filter(placed -> placed.shard() == move.shard())
        .forEach(placed -> needed.addAll(placed.nodes()));
    Stream.ofNullable(move.from()).forEach(needed::add);
    Stream.ofNullable(move.to()).forEach(needed::add);
    return !state.movesPaused()
        && needed.stream().allMatch(this::hasItsDisk)
        && replicas(move.shard()).entrySet().stream()
            .allMatch(
                replica -> isOpen(replica.getValue()) || replica.getKey().equals(move.from()));
  }

  private boolean hasItsDisk(String name) {
    return nodes.get(name) instanceof NodeStatus node
        && state.member(name).filter(member -> member.storeId().equals(node.storeId())).isPresent();
  }

  static boolean isOpen(NodeStatus.Replica replica) {
    return replica.role() != NodeStatus.Role.QUARANTINED;
  }
}
