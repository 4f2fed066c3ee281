package io.ringhold.server.cluster;

import io.ringhold.server.cluster.Move.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The next action of a replica move, computed from the cluster document and the observed replicas.
///
/// Any node can repeat any step, so the next leader of the meta group continues from the same
/// inputs.
public sealed interface NextMoveStep {
  record Wait(String note) implements NextMoveStep {}

  /// Replace the document that the step was computed from with this one.
  record Write(ClusterState next) implements NextMoveStep {}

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
    /// @param fence no request of a lower epoch can still change the voters. It is 0 while a
    ///   replica joins, and empty from an older build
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
      case SWAPPING -> swap(state, move, observed, silent, nowMs);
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
        && state.moves().of(move.shard()).anyMatch(other -> goesFirst(state, other))) {
      return new Wait("a damaged replica of the shard is rebuilt first");
    }
    // A move to a silent node loads nobody, and must not hold up those that could go on.
    List<Move> busy = running.stream().filter(other -> !isTo(silent, other)).toList();
    if (!RebuildPlanner.isRebuild(move)
        && MoveLimits.obstacle(state, move, busy) instanceof String why) {
      return new Wait(why);
    }
    if (yields(state, move) && !goesFirst(state, move)) {
      return new Wait("another move brings a replica first");
    }
    if (comesBack(state, move)) {
      return new Wait("the damaged replica goes first");
    }
    if (!makesSense(state, move)) {
      return calledOff(state, move, nowMs);
    }
    if (RebuildPlanner.isHeldUp(state, move, silent)) {
      return new Write(RebuildPlanner.insteadOf(state, move, nowMs));
    }
    if (isTo(silent, move)) {
      return new Wait("node %s does not answer".formatted(name(state, move.to())));
    }
    return record(state, move.to() == null ? fenced(state, move) : move.in(Phase.COPYING));
  }

  private static boolean isTo(Set<String> stores, Move move) {
    return move.to() != null && stores.contains(move.to());
  }

  /// Whether the move rebuilds a damaged replica and waits for no other move, so it has priority.
  private static boolean goesFirst(ClusterState state, Move move) {
    return RebuildPlanner.isRebuild(move)
        && !comesBack(state, move)
        && !(move.fence() > 0 && yields(state, move));
  }

  /// Whether a move still fits the placement. It was planned on the result of earlier moves, and if
  /// one of those was cancelled, it could add or remove one replica too many.
  private static boolean makesSense(ClusterState state, Move move) {
    List<String> stores = state.storesOf(move.shard());
    boolean gives = move.from() == null || stores.contains(move.from());
    if (move.to() == null) {
      // An only replica is not rebuilt either: there is nothing to copy it from.
      return gives
          && stores.size() > 1
          && (state.moves().open().stream().anyMatch(other -> makesAnew(move, other))
              || move.shard() == ClusterState.META
              || stores.size() > state.replicasWanted());
    }
    return gives
        && !stores.contains(move.to())
        && state.store(move.to()).filter(Member::takesReplicas).isPresent();
  }

  /// Whether this move only removes a replica, and must wait for a move that adds one to its shard.
  /// An add that itself waits for a removal does not count, or two rebuilds would deadlock.
  private static boolean yields(ClusterState state, Move move) {
    return move.to() == null
        && state
            .moves()
            .of(move.shard())
            .anyMatch(other -> other.to() != null && !comesBack(state, other));
  }

  /// Whether the move adds a replica to a disk from which an open move must first remove it.
  private static boolean comesBack(ClusterState state, Move move) {
    return state.moves().open().stream().anyMatch(away -> makesAnew(away, move));
  }

  /// Whether these are the two moves of a rebuild, which remove a disk's replica and add it again.
  private static boolean makesAnew(Move away, Move back) {
    return away.shard() == back.shard()
        && away.id() < back.id()
        && away.to() == null
        && back.from() == null
        && Objects.equals(away.from(), back.to());
  }

  private static NextMoveStep calledOff(ClusterState state, Move move, long nowMs) {
    return new Write(over(state, move.ended(Phase.CANCELLED, nowMs), nowMs));
  }

  /// Cancels a move whose target was replaced. The move that was to take the replica from there to
  /// the new disk takes it from this move's source instead, or the shard could stay one replica
  /// short.
  private static NextMoveStep withoutLostTarget(ClusterState state, Move move, long nowMs) {
    MoveQueue moves =
        state
            .moves()
            .of(move.shard())
            .filter(next -> next.to() != null && Objects.equals(next.from(), move.to()))
            .findFirst()
            .map(next -> state.moves().with(next.withSourceOf(move)))
            .orElse(state.moves());
    ClusterState next = over(state.withMoves(moves), move.ended(Phase.CANCELLED, nowMs), nowMs);
    return new Write(next.asOneChangeOf(state));
  }

  private static Move fenced(ClusterState state, Move move) {
    return move.fencedBy(state.epoch() + 1);
  }

  private static NextMoveStep copy(ClusterState state, Move move, Observed observed) {
    return switch (observed.to()) {
      case Replica.Unknown(var why) ->
          new Wait("node %s does not answer: %s".formatted(name(state, move.to()), why));
      case Replica.Absent() ->
          new Wait("node %s has not begun to copy".formatted(name(state, move.to())));
      case Replica.Copying _ ->
          new Wait("node %s fetches the files".formatted(name(state, move.to())));
      case Replica.Failed(var problem) -> new Wait(problem);
      case Replica.Open() ->
          state.moves().paused()
              ? new Wait("copied; moves are paused")
              : record(state, fenced(state, move));
    };
  }

  /// Returns the next step that changes the Raft group's voters to those of the placement, with the
  /// move's target in place of its source. An up-to-date replica keeps its vote until the new one
  /// has caught up.
  private static NextMoveStep swap(
      ClusterState state, Move move, Observed observed, Set<String> silent, long nowMs) {
    return switch (observed.group()) {
      case Group.Unknown(var why) -> new Wait(why);
      case Group.Led led when led.changing() -> new Wait("the voters are being changed");
      case Group.Led led when isGone(state, move.to()) && !led.voters().contains(move.to()) ->
          onceFenced(move, led, withoutLostTarget(state, move, nowMs));
      // While a leader waits for a new replica, it cannot hand the shard over.
      case Group.Led led when isTo(silent, move) && !led.voters().contains(move.to()) ->
          new Wait("node %s does not answer".formatted(name(state, move.to())));
      case Group.Led led when led.lags(move.to()) && observed.to() instanceof Replica.Open ->
          new Wait("the new replica on node %s catches up".formatted(name(state, move.to())));
      // A silent voter weakens the majority, and a damaged one cannot be copied again.
      case Group.Led led
          when led.lags(move.to()) && move.from() != null && led.voters().contains(move.from()) ->
          order(state, move, led, without(led, move.to()));
      case Group.Led led -> {
        List<String> goal =
            goal(state, RebalancePlanner.after(state.storesOf(move.shard()), move), led);
        yield Set.copyOf(led.voters()).equals(Set.copyOf(goal))
            ? onceFenced(move, led, new Write(swapped(state, move)))
            : swap(state, move, led, goal);
      }
    };
  }

  private static NextMoveStep swap(
      ClusterState state, Move move, Group.Led led, List<String> goal) {
    List<String> missing = missing(goal, led);
    if (!missing.isEmpty()) {
      return order(state, move, led, stepTowardsAdding(state, goal, led, missing.getFirst()));
    }
    return goal.contains(led.leader())
        ? order(state, move, led, withoutOne(goal, led))
        : pass(move.shard(), led, goal);
  }

  /// Returns `end`, the step that leaves SWAPPING, once the shard has the move's fence. Until then
  /// it returns an order that only raises the shard's fence. After `end` a disk deletes its
  /// replica, so the shard must refuse every older order that would make that disk a voter.
  private static NextMoveStep onceFenced(Move move, Group.Led led, NextMoveStep end) {
    return led.fence().orElse(move.fence()) < move.fence()
        ? new Swap(move.shard(), move.fence(), led.leader(), led.voters(), led.voters())
        : end;
  }

  /// Returns the wanted voters: `stores` without removed disks that are no longer voters.
  private static List<String> goal(ClusterState state, List<String> stores, Group.Led led) {
    return stores.stream()
        .filter(store -> led.voters().contains(store) || !isGone(state, store))
        .toList();
  }

  private static List<String> missing(List<String> goal, Group.Led led) {
    return goal.stream().filter(store -> !led.voters().contains(store)).toList();
  }

  private static boolean isGone(ClusterState state, @Nullable String storeId) {
    return storeId != null && state.member(storeId).isEmpty();
  }

  private static NextMoveStep order(
      ClusterState state, Move move, Group.Led led, List<String> after) {
    NextMoveStep order = order(move.shard(), move.fence(), led, after);
    if (!(order instanceof Wait)) {
      return order;
    }
    return yields(state, move)
        ? record(state, move.in(Phase.PLANNED))
        : removeLaggingFirst(state, move, led)
            .or(() -> exchangeSources(state, move, led))
            .orElse(order);
  }

  /// Resolves a deadlock: the target of `move` votes, but its source must keep its vote while
  /// another voter lags, and the move that takes the lagging voter away waits for `move`. Returns a
  /// step in which the two moves exchange their sources, or empty. They go to the front of the
  /// queue, because the other moves were planned on their joint result, which is the same.
  private static Optional<NextMoveStep> exchangeSources(
      ClusterState state, Move move, Group.Led led) {
    if (move.from() == null
        || move.to() == null
        || !led.voters().contains(move.to())
        || led.lags(move.to())
        || led.lags(move.from())) {
      return Optional.empty();
    }
    return state
        .moves()
        .of(move.shard())
        .filter(other -> other.from() != null && state.isPlaced(move.shard(), other.from()))
        .filter(other -> led.lags(other.from()))
        .findFirst()
        .map(other ->
            state
                .moves()
                .withFirst(fenced(state, move.withSourceOf(other)), other.withSourceOf(move)))
        .map(moves -> new Write(state.withMoves(moves)));
  }

  /// Resolves a deadlock: `move` cannot remove its replica while another voter lags, and the move
  /// that removes that voter waits for `move`. Returns a step that runs that one first, or empty.
  private static Optional<NextMoveStep> removeLaggingFirst(
      ClusterState state, Move move, Group.Led led) {
    if (move.to() != null || led.lags(move.from()) || state.moves().paused()) {
      return Optional.empty();
    }
    return state
        .moves()
        .of(move.shard())
        .filter(other -> other.to() == null && led.lags(other.from()) && makesSense(state, other))
        .findFirst()
        .map(other -> state.moves().with(move.in(Phase.PLANNED)).with(fenced(state, other)))
        .map(moves -> new Write(state.withMoves(moves)));
  }

  /// Returns a step that sets the voters to `after`, or a wait if half or more of those lag.
  private static NextMoveStep order(int shard, long fence, Group.Led led, List<String> after) {
    long answering = after.stream().filter(store -> !led.lags(store)).count();
    return answering * 2 <= after.size()
        ? new Wait("too few of the replicas that would remain answer")
        : new Swap(shard, fence, led.leader(), led.voters(), after);
  }

  private static NextMoveStep pass(int shard, Group.Led led, List<String> goal) {
    return led.inReach().stream()
        .filter(store -> led.voters().contains(store) && goal.contains(store))
        .findFirst()
        .<NextMoveStep>map(next -> new PassLeadership(shard, led.leader(), next))
        .orElseGet(() -> new Wait("no other replica is fit to lead the shard"));
  }

  /// Returns the step that makes the voters of a shard without a running move match the placement.
  /// They can differ because a request of a cancelled move may still have been applied.
  static NextMoveStep repair(
      ClusterState state, int shard, Group group, Function<String, Replica> replicaOf) {
    if (state.moves().of(shard).anyMatch(Move::isRunning)) {
      return new Wait("a move of the shard runs");
    }
    return switch (group) {
      case Group.Unknown(var why) -> new Wait(why);
      case Group.Led led when led.changing() -> new Wait("the voters are being changed");
      case Group.Led led ->
          repair(state, shard, led, goal(state, state.storesOf(shard), led), replicaOf);
    };
  }

  private static NextMoveStep repair(
      ClusterState state,
      int shard,
      Group.Led led,
      List<String> goal,
      Function<String, Replica> replicaOf) {
    if (Set.copyOf(led.voters()).equals(Set.copyOf(goal))) {
      return new Wait("nothing is wrong");
    }
    List<String> missing = missing(goal, led);
    if (missing.isEmpty()) {
      return goal.contains(led.leader())
          ? order(shard, state.epoch(), led, withoutOne(goal, led))
          : pass(shard, led, goal);
    }
    return missing.stream()
        .filter(store -> replicaOf.apply(store) instanceof Replica.Open)
        .findFirst()
        .map(store -> order(shard, state.epoch(), led, stepTowardsAdding(state, goal, led, store)))
        .orElseGet(() -> new Wait("a replica that should vote is not there"));
  }

  /// Returns the voters after one change (ADR 7). If a lagging voter outside `goal` is a disk that
  /// was removed from the cluster, the change drops it. Otherwise it adds the disk `comes`.
  private static List<String> stepTowardsAdding(
      ClusterState state, List<String> goal, Group.Led led, String comes) {
    return led.voters().stream()
        .filter(store -> !goal.contains(store) && led.lags(store) && isGone(state, store))
        .findFirst()
        .map(lost -> without(led, lost))
        .orElseGet(() -> Stream.concat(led.voters().stream(), Stream.of(comes)).toList());
  }

  /// Returns the voters without one that is not in `goal`, preferably one that lags.
  private static List<String> withoutOne(List<String> goal, Group.Led led) {
    Stream<String> surplus = led.voters().stream().filter(store -> !goal.contains(store));
    return without(led, surplus.min(Comparator.comparing(led::isCurrent)).orElseThrow());
  }

  private static List<String> without(Group.Led led, @Nullable String goes) {
    return led.voters().stream().filter(store -> !store.equals(goes)).toList();
  }

  private static ClusterState swapped(ClusterState state, Move move) {
    return state
        .withStoresOf(move.shard(), RebalancePlanner.after(state.storesOf(move.shard()), move))
        .withMoves(state.moves().with(move.in(Phase.CLEANING)))
        .asOneChangeOf(state);
  }

  /// Ends the move once the source node has deleted its replica, which it does when the leader
  /// confirms that it has no vote. A node that is down is not waited for: it deletes it later.
  private static NextMoveStep clean(ClusterState state, Move move, Observed observed, long nowMs) {
    return switch (observed.from()) {
      case Replica.Absent(), Replica.Unknown _ ->
          new Write(over(state, move.ended(Phase.DONE, nowMs), nowMs));
      case Replica.Copying _, Replica.Open(), Replica.Failed _ ->
          new Wait("node %s deletes its replica".formatted(name(state, move.from())));
    };
  }

  private static ClusterState over(ClusterState state, Move ended, long nowMs) {
    ClusterState next = state.withMoves(state.moves().with(ended));
    return LeaderPlacement.spread(RebalancePlanner.resumeDrain(next, nowMs)).asOneChangeOf(state);
  }

  private static NextMoveStep record(ClusterState state, Move changed) {
    return new Write(state.withMoves(state.moves().with(changed)));
  }

  private static String name(ClusterState state, @Nullable String storeId) {
    return storeId == null ? "" : state.nameOf(storeId);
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
