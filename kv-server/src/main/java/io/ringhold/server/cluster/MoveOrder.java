package io.ringhold.server.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// Decides which of the open moves of one shard must wait for another, and which are obsolete.
final class MoveOrder {
  private MoveOrder() {}

  /// Whether the move rebuilds a damaged replica and waits for no other move, so it has priority. A
  /// rebuild that has stepped back from SWAPPING keeps its fence, and has no priority while it
  /// [yields][#yields].
  static boolean goesFirst(ClusterState state, Move move) {
    return RebuildPlanner.isRebuild(move)
        && !waitsForTarget(state, move)
        && !(move.fence() > 0 && yields(state, move));
  }

  /// Whether this move only removes a replica, and must wait for a move of its shard that has a
  /// target. A move that itself [waits][#waitsForTarget] does not count, or two rebuilds would
  /// deadlock.
  static boolean yields(ClusterState state, Move move) {
    return move.to() == null
        && state
            .moves()
            .of(move.shard())
            .anyMatch(other -> other.to() != null && !waitsForTarget(state, other));
  }

  /// Whether the move only adds a replica, to a disk from which an earlier move in the queue must
  /// first remove one. If it overtook that move, it would be cancelled, and the shard would stay
  /// one replica short.
  static boolean waitsForTarget(ClusterState state, Move move) {
    return move.from() == null
        && state
            .moves()
            .of(move.shard())
            .takeWhile(earlier -> earlier.id() != move.id())
            .anyMatch(earlier -> Objects.equals(earlier.from(), move.to()));
  }

  /// Reorders the moves of one shard after the source of one has changed, so that each finds a
  /// replica on its source and none on its target.
  static MoveQueue reordered(ClusterState state, MoveQueue moves, int shard) {
    List<Move> left = new ArrayList<>(moves.of(shard).toList());
    left.sort(Comparator.comparing(move -> !move.isRunning()));
    List<String> stores = state.storesOf(shard);
    List<Move> open = new ArrayList<>(moves.open());
    for (int i = 0; i < open.size(); i++) {
      if (open.get(i).shard() == shard) {
        Move next = firstThatFits(left, stores);
        left.remove(next);
        open.set(i, next);
        stores = RebalancePlanner.after(stores, next);
      }
    }
    return moves.withOpen(open);
  }

  /// Returns the first move that fits, or that goes from a disk to itself. Such a move will be
  /// cancelled, but is not postponed: behind a move that empties its disk, it would make
  /// [RebalancePlanner#projected] count a replica that does not exist.
  private static Move firstThatFits(List<Move> moves, List<String> stores) {
    return moves.stream()
        .filter(move -> fits(move, stores) || Objects.equals(move.from(), move.to()))
        .findFirst()
        .orElse(moves.getFirst());
  }

  private static boolean fits(Move move, List<String> stores) {
    return (move.from() == null || stores.contains(move.from()))
        && (move.to() == null || !stores.contains(move.to()));
  }

  /// Whether a move still fits the placement. It was planned on the result of earlier moves, and if
  /// one of those was cancelled, it could add or remove one replica too many.
  static boolean makesSense(ClusterState state, Move move) {
    List<String> stores = state.storesOf(move.shard());
    if (!fits(move, stores)) {
      return false;
    }
    if (move.to() != null) {
      return state.store(move.to()).filter(Member::takesReplicas).isPresent();
    }
    // An only replica is not rebuilt either: there is nothing to copy it from.
    return stores.size() > 1
        && (state.moves().open().stream().anyMatch(other -> removeAndAddAgain(move, other))
            || move.shard() == ClusterState.META
            || stores.size() > state.replicasWanted());
  }

  /// Whether `away` removes a disk's replica and `back` adds it again, as in a rebuild.
  private static boolean removeAndAddAgain(Move away, Move back) {
    return away.shard() == back.shard()
        && away.id() < back.id()
        && away.to() == null
        && back.from() == null
        && Objects.equals(away.from(), back.to());
  }
}
