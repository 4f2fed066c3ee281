package io.ringhold.server.cluster;

import java.util.List;
import java.util.Optional;

/// Plans new moves for a node drain that has none left, and explains what a drain is waiting for.
public final class Drains {
  private Drains() {}

  /// Returns the document with new moves if a draining or removed node holds replicas and no move
  /// is open; else empty. This resumes a drain whose last move an administrator has cancelled.
  public static Optional<ClusterState> resumed(ClusterState state, long nowMs) {
    return Optional.of(state)
        .filter(now -> now.moves().open().isEmpty())
        .map(now -> RebalancePlanner.resumeDrain(now, nowMs))
        .filter(next -> !next.moves().open().isEmpty());
  }

  public static String waitsFor(ClusterState state, Member draining) {
    if (!state.shardsOf(draining.storeId()).isEmpty()) {
      return "its shards have not all moved: kv moves";
    }
    List<String> available =
        AvailablePlacement.where(state, keyspace -> keyspace.isOn(draining.storeId()));
    return available.isEmpty()
        ? "nothing is placed on it; remove it: kv node remove " + draining.name()
        : "it holds replicas of keyspaces %s, which move while all their nodes run"
            .formatted(available);
  }
}
