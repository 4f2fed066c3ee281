package io.ringhold.server.cluster;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Limits the number of concurrent replica moves. A number that an administrator has set is the
/// only limit. Otherwise it grows with the cluster, and each node has a limit of its own.
public final class MoveLimits {
  static final int PER_NODE = 2;
  static final int MAX = 64;
  private static final int NODES_PER_MOVE = 3;

  private MoveLimits() {}

  public static int atOnce(ClusterState state) {
    return state.moves().isAutomatic()
        ? Math.clamp(state.belonging().count() / NODES_PER_MOVE, PER_NODE, MAX)
        : state.moves().atOnce();
  }

  /// Describes the concurrency limit that keeps `move` from beginning; null if none does.
  static @Nullable String obstacle(ClusterState state, Move move, List<Move> running) {
    if (running.size() >= atOnce(state)) {
      return "%d moves run at once".formatted(running.size());
    }
    if (!state.moves().isAutomatic()) {
      return null;
    }
    List<String> copying = running.stream().flatMap(other -> ends(state, other)).toList();
    return ends(state, move)
        .filter(store -> Collections.frequency(copying, store) >= PER_NODE)
        .findFirst()
        .map(store ->
            "node %s sends or receives %d replicas already"
                .formatted(state.nameOf(store), PER_NODE))
        .orElse(null);
  }

  /// Returns the disks that receive and send a move's copy, or none if it has nothing to copy. The
  /// sender is the shard's leader, which is assumed to be its first replica that is in service.
  private static Stream<String> ends(ClusterState state, Move move) {
    if (move.to() == null || move.phase() == Move.Phase.CLEANING) {
      return Stream.empty();
    }
    return Stream.concat(
        Stream.of(move.to()),
        state.storesOf(move.shard()).stream()
            .filter(store -> state.has(store, Member.State.ACTIVE))
            .limit(1));
  }
}
