package io.ringhold.server.membership;

import io.ringhold.server.cluster.ClusterState;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Chooses the shards that a node checks for stray or missing replica files in one round of its
/// reconciler. Checking all of them would cost thousands of file operations a second in a large
/// cluster.
final class ShardCheckSchedule {
  /// How many extra shards each round checks, in rotation, so that a failed check is repeated.
  private static final int IN_TURN = 4;

  private Set<Integer> involvedBefore = Set.of();
  private int firstUnchecked = ClusterState.META;
  private long turn;

  /// Returns which of the first `shards` shards to check for stray or missing files: new ones,
  /// those held or expected here (`isInvolved`) now or at the last call, and a few in rotation.
  Set<Integer> next(int shards, IntPredicate isInvolved) {
    Set<Integer> involved =
        IntStream.range(ClusterState.META, shards)
            .filter(isInvolved)
            .boxed()
            .collect(Collectors.toSet());
    Set<Integer> due = new TreeSet<>(involved);
    due.addAll(involvedBefore);
    IntStream.range(firstUnchecked, shards).forEach(due::add);
    for (int i = 0; i < IN_TURN; i++) {
      due.add(ClusterState.META + Math.floorMod(turn++, shards - ClusterState.META));
    }
    involvedBefore = involved;
    firstUnchecked = shards;
    return due;
  }
}
