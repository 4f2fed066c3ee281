package io.ringhold.server.cluster;

import io.ringhold.server.cluster.Move.Phase;
import io.ringhold.server.cluster.NextMoveStep.Group;
import io.ringhold.server.cluster.NextMoveStep.Observed;
import io.ringhold.server.cluster.NextMoveStep.PassLeadership;
import io.ringhold.server.cluster.NextMoveStep.Replica;
import io.ringhold.server.cluster.NextMoveStep.Swap;
import io.ringhold.server.cluster.NextMoveStep.Wait;
import io.ringhold.server.cluster.NextMoveStep.Write;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the steps that change the voters of a shard's Raft group, one voter at a time (ADR 7).
public final class VoterChanges {
  private VoterChanges() {}

  /// Returns the next step that changes the Raft group's voters to those of the placement, with the
  /// move's target in place of its source. An up-to-date replica keeps its vote until the new one
  /// has caught up.
  static NextMoveStep swap(
      ClusterState state, Move move, Observed observed, Set<String> silent, long nowMs) {
    return switch (observed.group()) {
      case Group.Unknown(var why) -> new Wait(why);
      case Group.Led led when led.changing() -> new Wait("the voters are being changed");
      case Group.Led led when isGone(state, move.to()) && !led.voters().contains(move.to()) ->
          onceFenced(move, led, withoutLostTarget(state, move, nowMs));
      // While a leader waits for a new replica, it cannot hand the shard over.
      case Group.Led led when move.goesToOneOf(silent) && !led.voters().contains(move.to()) ->
          new Wait("node %s does not answer".formatted(move.targetName(state)));
      case Group.Led led when led.lags(move.to()) && observed.to() instanceof Replica.Open ->
          new Wait("the new replica on node %s catches up".formatted(move.targetName(state)));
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

  /// Cancels a move from a to d after the disk d was replaced by e. `kv node replace` has planned a
  /// move from d to e, but d will never hold the replica. So that becomes a move from a to e.
  /// Otherwise it would be cancelled too, and the shard could stay one replica short.
  private static NextMoveStep withoutLostTarget(ClusterState state, Move move, long nowMs) {
    Move cancelled = move.ended(Phase.CANCELLED, nowMs);
    MoveQueue others = state.moves().with(cancelled);
    MoveQueue moves =
        others
            .of(move.shard())
            .filter(next -> next.to() != null && Objects.equals(next.from(), move.to()))
            .findFirst()
            .map(next -> others.with(next.withSourceOf(move)))
            .map(changed -> MoveOrder.reordered(state, changed, move.shard()))
            .orElse(others);
    return Write.afterEnd(state, moves, nowMs);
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
    return MoveOrder.yields(state, move)
        ? Write.of(state, move.in(Phase.PLANNED))
        : removeLaggingFirst(state, move, led)
            .or(() -> exchangeSources(state, move, led))
            .orElse(order);
  }

  /// Resolves a deadlock. The target of `move` votes, but its source must keep its vote while
  /// another voter lags. The move that takes the lagging voter away waits for `move` to end.
  ///
  /// Returns a step in which the two moves exchange their sources, or empty. Once both have ended,
  /// the placement is the same as without the exchange.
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
                .with(move.withSourceOf(other).fencedAfter(state))
                .with(other.withSourceOf(move)))
        .map(moves -> MoveOrder.reordered(state, moves, move.shard()))
        .map(moves -> new Write(state.withMoves(moves)));
  }

  /// Resolves a deadlock: `move` cannot remove its replica while another voter lags, and the move
  /// that removes the lagging voter waits for `move`. Returns a step that lets the waiting move run
  /// first, or empty.
  private static Optional<NextMoveStep> removeLaggingFirst(
      ClusterState state, Move move, Group.Led led) {
    if (move.to() != null || led.lags(move.from()) || state.moves().paused()) {
      return Optional.empty();
    }
    return state
        .moves()
        .of(move.shard())
        .filter(other ->
            other.to() == null && led.lags(other.from()) && MoveOrder.makesSense(state, other))
        .findFirst()
        .map(other -> state.moves().with(move.in(Phase.PLANNED)).with(other.fencedAfter(state)))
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
  public static NextMoveStep repair(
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

  /// Drops one voter outside `goal`, preferably a lagging one, and returns the rest.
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
}
