package io.ringhold.server.cluster;

import io.ringhold.ring.Node;
import io.ringhold.ring.Placement;
import io.ringhold.ring.PlacementPlanner;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Reorders each shard's replicas in the placement so that preferred leaders are spread evenly.
final class LeaderPlacement {
  private LeaderPlacement() {}

  /// Spreads the preferred leaders evenly without moving replicas, unless a move is open.
  static ClusterState spread(ClusterState state) {
    List<Node> nodes = state.activeDisks();
    if (!state.moves().open().isEmpty() || nodes.isEmpty()) {
      return state;
    }
    List<List<String>> target =
        PlacementPlanner.replan(
                new Placement(state.epoch(), state.placement()), nodes, state.replicasWanted())
            .replicas();
    ClusterState next = state;
    for (int shard = 0; shard < target.size(); shard++) {
      List<String> stores = state.placement().get(shard);
      if (new HashSet<>(stores).equals(new HashSet<>(target.get(shard)))) {
        next = next.withStoresOf(shard, target.get(shard));
      }
    }
    return next;
  }

  /// Returns the document in which a split's new shard prefers a leader that no shard prefers yet,
  /// which [#spread] can fail to do. Empty if no such node holds the shard, or if moves are open.
  static Optional<ClusterState> withOwnLeader(ClusterState state, int shard) {
    if (!state.moves().open().isEmpty()) {
      return Optional.empty();
    }
    List<String> stores = state.storesOf(shard);
    return stores.stream()
        .filter(store -> !leaders(state).contains(store) && state.has(store, Member.State.ACTIVE))
        .findFirst()
        .map(leader -> state.withPreferredLeader(shard, leader));
  }

  static Set<String> leaders(ClusterState state) {
    return state.placement().stream().map(List::getFirst).collect(Collectors.toSet());
  }
}
