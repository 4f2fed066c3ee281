package io.ringhold.server.cluster;

import io.ringhold.server.cluster.Move.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The next action of a replica move, computed from the cluster document and the observed replicas.
///
/// Any node can repeat any step, so the next leader of the meta group continues from the same
/// inputs.
public sealed interface NextMoveStep {
  record Wait(String note) implements NextMoveStep {}

  /// Replace the document that the step was computed from with this one.
  record Write(ClusterState next) implements NextMoveStep {
    static Write of(ClusterState state, Move changed) {
      return new Write(state.withMoves(state.moves().with(changed)));
    }

    static Write ending(ClusterState state, Move move, Phase how, long nowMs) {
      return afterEnd(state, state.moves().with(move.ended(how, nowMs)), nowMs);
    }

    /// Stores a queue in which a move has just ended, and plans the drains and leaders that follow.
    static Write afterEnd(ClusterState state, MoveQueue moves, long nowMs) {
      ClusterState next = RebalancePlanner.resumeDrain(state.withMoves(moves), nowMs);
      return new Write(LeaderPlacement.spread(next).asOneChangeOf(state));
    }
  }

  /// Transfer the shard's leadership first, because its leader is the replica to be removed.
  record PassLeadership(int shard, String leader, String to) implements NextMoveStep {}

  /// Change the voters of the shard's group, on its leader, by compare and set.
  record Swap(int shard, long fence, String leader, List<String> before, List<String> after)
      implements NextMoveStep {}

  /// The observed state of a shard's replica on one disk.
  sealed interface Replica {
    record Unknown(String why) implements Replica {}

    record Absent() implements Replica {}

    record Copying(long bytesDone, long bytesTotal) implements Replica {}

    record Open() implements Replica {}

    record Failed(String problem) implements Replica {}
  }

  /// The state of a shard's Raft group, as its leader reports it and a majority confirms it.
  sealed interface Group {
    record Unknown(String why) implements Group {}

    /// A group that has a leader. The leader and all followers are given as store ids.
    ///
    /// @param changing whether a change of the voters is under way
    /// @param inReach the followers that answer their leader and are not far behind
    /// @param bytes the size of one replica; empty while the shard has keys that a split gave away
    /// @param fence the lowest epoch whose requests can still change the voters. It is 0 while a
    ///   replica joins, and empty if the leader runs an older build
    record Led(
        String leader,
        List<String> voters,
        boolean changing,
        List<String> inReach,
        OptionalLong bytes,
        OptionalLong fence)
        implements Group {
      public boolean isWhole() {
        return voters.stream().allMatch(this::isCurrent);
      }

      boolean isCurrent(String store) {
        return store.equals(leader) || inReach.contains(store);
      }

      /// Whether the disk is a voter that does not answer its leader, or is far behind it.
      public boolean lags(@Nullable String store) {
        return store != null && voters.contains(store) && !isCurrent(store);
      }
    }
  }

  /// @param from the replica on the source disk; `Absent` if there is none
  /// @param to the replica on the target disk; `Absent` if there is none
  record Observed(Group group, Replica from, Replica to) {}

  /// Computes what to do next for a move. `silent` has the store ids of disks that do not answer.
  static NextMoveStep of(
      ClusterState state, Move move, Observed observed, Set<String> silent, long nowMs) {
    return switch (move.phase()) {
      case PLANNED -> begin(state, move, silent, nowMs);
      case COPYING ->
          !state.moves().paused() && RebuildPlanner.isHeldUp(state, move, silent)
              ? new Write(RebuildPlanner.insteadOf(state, move, nowMs))
              : copy(state, move, observed);
      case SWAPPING -> VoterChanges.swap(state, move, observed, silent, nowMs);
      case CLEANING -> clean(state, move, observed, nowMs);
      case DONE, CANCELLED -> new Wait("it has ended");
    };
  }

  private static NextMoveStep begin(ClusterState state, Move move, Set<String> silent, long nowMs) {
    if (state.moves().paused()) {
      return new Wait("moves are paused");
    }
    if (state.isSplitting(move.shard())) {
      return new Wait("the shard is being split");
    }
    List<Move> running = state.moves().open().stream().filter(Move::isRunning).toList();
    if (running.stream().anyMatch(other -> other.shard() == move.shard())) {
      return new Wait("another move of the shard runs");
    }
    if (!RebuildPlanner.isRebuild(move)
        && state.moves().of(move.shard()).anyMatch(other -> MoveOrder.goesFirst(state, other))) {
      return new Wait("a damaged replica of the shard is rebuilt first");
    }
    // A move to a silent node loads nobody, and must not hold up those that could go on.
    List<Move> busy = running.stream().filter(other -> !other.goesToOneOf(silent)).toList();
    if (!RebuildPlanner.isRebuild(move)
        && MoveLimits.obstacle(state, move, busy) instanceof String why) {
      return new Wait(why);
    }
    if (MoveOrder.yields(state, move) && !MoveOrder.goesFirst(state, move)) {
      return new Wait("another move brings a replica first");
    }
    if (MoveOrder.waitsForTarget(state, move)) {
      return new Wait("an earlier move removes the replica on its target first");
    }
    if (!MoveOrder.makesSense(state, move)) {
      return Write.ending(state, move, Phase.CANCELLED, nowMs);
    }
    if (RebuildPlanner.isHeldUp(state, move, silent)) {
      return new Write(RebuildPlanner.insteadOf(state, move, nowMs));
    }
    if (move.goesToOneOf(silent)) {
      return new Wait("node %s does not answer".formatted(move.targetName(state)));
    }
    return Write.of(state, move.to() == null ? move.fencedAfter(state) : move.in(Phase.COPYING));
  }

  private static NextMoveStep copy(ClusterState state, Move move, Observed observed) {
    return switch (observed.to()) {
      case Replica.Unknown(var why) ->
          new Wait("node %s does not answer: %s".formatted(move.targetName(state), why));
      case Replica.Absent() ->
          new Wait("node %s has not begun to copy".formatted(move.targetName(state)));
      case Replica.Copying _ ->
          new Wait("node %s fetches the files".formatted(move.targetName(state)));
      case Replica.Failed(var problem) -> new Wait(problem);
      case Replica.Open() ->
          state.moves().paused()
              ? new Wait("copied; moves are paused")
              : Write.of(state, move.fencedAfter(state));
    };
  }

  /// Ends the move once the source node has deleted its replica, which it does when the leader
  /// confirms that it has no vote. A node that is down is not waited for: it deletes it later.
  private static NextMoveStep clean(ClusterState state, Move move, Observed observed, long nowMs) {
    return switch (observed.from()) {
      case Replica.Absent(), Replica.Unknown _ -> Write.ending(state, move, Phase.DONE, nowMs);
      case Replica.Copying _, Replica.Open(), Replica.Failed _ ->
          new Wait("node %s deletes its replica".formatted(move.sourceName(state)));
    };
  }

  /// Returns the moves that the meta group's leader has to advance: running ones, and waiting ones
  /// that could now begin, be cancelled or be replanned. Those that only add or remove a replica
  /// come first. Check a waiting move again before it begins: another may have taken its slot.
  ///
  /// @param silent the store ids of the disks that do not answer
  static List<Move> dueMoves(ClusterState state, Set<String> silent) {
    List<Move> due = new ArrayList<>();
    for (Move move : state.moves().open()) {
      if (move.isRunning() || begin(state, move, silent, 0) instanceof Write) {
        due.add(move);
      }
    }
    // Moves that only add or remove a replica repair a shard, so they get a free slot first.
    due.sort(Comparator.comparing(move -> move.from() != null && move.to() != null));
    return due;
  }
}
