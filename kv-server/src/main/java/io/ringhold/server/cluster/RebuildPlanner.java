package io.ringhold.server.cluster;

import static io.ringhold.server.cluster.ClusterDecision.refused;
import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Plans the moves that replace a damaged replica with a fresh copy from the other replicas.
///
/// The replica cannot be refilled while it votes, because it has acknowledged entries that it has
/// lost. So it first loses its vote, then it is deleted, and then it is copied and added like a new
/// one. Until then one more failure can stop the shard, so these moves go before all others.
public final class RebuildPlanner {
  /// The text in a move's reason that marks it as a rebuild. The document has no other sign of one.
  private static final String MARK = "rebuild on ";

  private RebuildPlanner() {}

  public static ClusterDecision rebuild(ClusterState state, String storeId, int shard, long nowMs) {
    String name = AdminCommands.name(shard);
    if (shard < ClusterState.META || !state.isPlaced(shard, storeId)) {
      return refused("NOT_A_REPLICA", "disk %s holds no replica of shard %s", storeId, name);
    }
    if (isUnderWay(state, shard)) {
      return refused("MOVE_RUNNING", "shard %s is being rebuilt already", name);
    }
    if (state.storesOf(shard).size() == 1) {
      return refused(
          "LAST_REPLICA",
          "shard %s has no other replica than the damaged one on node %s",
          name,
          state.nameOf(storeId));
    }
    // A disk that drains would give the replica up, and not take it back.
    boolean leaves =
        state.has(storeId, Member.State.DRAINING)
            && RebalancePlanner.projectedShardsOf(state, storeId).contains(shard);
    ClusterState planned =
        leaves ? RebalancePlanner.planned(state, "drain " + state.nameOf(storeId), nowMs) : state;
    return new ClusterDecision.Accepted(
        inFront(planned, storeId, shard, nowMs).asOneChangeOf(state));
  }

  /// Whether a disk may delete an intact replica that is far behind, to make room for a fresh copy.
  /// The up-to-date voters must be a majority without it.
  public static boolean canSpare(String storeId, NextMoveStep.Group group) {
    return group instanceof NextMoveStep.Group.Led led
        && !led.changing()
        && !led.isCurrent(storeId)
        && 2 * led.voters().stream().filter(led::isCurrent).count() > led.voters().size();
  }

  public static boolean isUnderWayOn(ClusterState state, String storeId) {
    return state.moves().open().stream().anyMatch(move -> isRebuild(move) && move.touches(storeId));
  }

  private static ClusterState inFront(ClusterState state, String storeId, int shard, long nowMs) {
    String reason = MARK + state.nameOf(storeId);
    // A move that takes the replica away makes a sound one elsewhere, which is as good.
    Move away =
        state
            .moves()
            .of(shard)
            .filter(move -> storeId.equals(move.from()))
            .findFirst()
            .orElse(null);
    List<Move> first =
        away != null
            ? List.of()
            : List.of(
                Move.planned(state.nextId(), shard, storeId, null, reason, nowMs),
                Move.planned(state.nextId() + 1, shard, null, storeId, reason, nowMs));
    List<Move> open = new ArrayList<>(first);
    for (Move move : state.moves().open()) {
      if (move.equals(away)) {
        open.add(move.because(move.reason() + "; " + reason));
      } else {
        boolean stepsBack = move.shard() == shard && move.phase() == Move.Phase.COPYING;
        open.add(stepsBack ? move.in(Move.Phase.PLANNED) : move);
      }
    }
    return state.withPlanned(first).withMoves(state.moves().withOpen(open));
  }

  /// Whether the move is a rebuild that puts the new replica on another disk than the damaged one.
  public static boolean goesElsewhere(Move move) {
    return isRebuild(move) && move.from() != null && move.to() != null;
  }

  /// Whether the move rebuilds a damaged replica on another disk that does not answer, while the
  /// original disk answers and could take the new copy instead.
  static boolean isHeldUp(ClusterState state, Move move, Set<String> silent) {
    return goesElsewhere(move)
        && silent.contains(move.to())
        && state
            .store(requireNonNull(move.from()))
            .filter(disk -> disk.takesReplicas() && !silent.contains(disk.storeId()))
            .isPresent();
  }

  /// Cancels a move and rebuilds the replica on its own disk instead. If the move were only
  /// postponed, it could still overtake the rebuild, which would then add one replica too many.
  static ClusterState insteadOf(ClusterState state, Move heldUp, long nowMs) {
    MoveQueue others = state.moves().with(heldUp.ended(Move.Phase.CANCELLED, nowMs));
    return inFront(state.withMoves(others), requireNonNull(heldUp.from()), heldUp.shard(), nowMs)
        .asOneChangeOf(state);
  }

  public static boolean isUnderWay(ClusterState state, int shard) {
    return state.moves().of(shard).anyMatch(RebuildPlanner::isRebuild);
  }

  static boolean isRebuild(Move move) {
    return move.reason().contains(MARK);
  }
}
