package io.ringhold.server.raft.leadership;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Measures how long a replica has been behind in applying its log. An entry count would not tell:
/// a few large entries take a new process seconds. Lag counts from the check that first sees an
/// entry, so a process that was frozen between two writes does not lag.
final class ApplyLagTracker {
  /// The most polled indexes remembered until they are applied. A replica that far behind is unfit.
  private static final int GOALS_MAX = 16;

  private record Goal(long index, long sinceNanos) {}

  private final Deque<Goal> goals = new ArrayDeque<>();
  private volatile Duration lasts = Duration.ZERO;

  /// Records that the replica should have applied `dueIndex` by now, and sets the lag to the age of
  /// the oldest such index that is still unapplied. Only one thread may call this.
  void poll(long appliedIndex, long dueIndex, long nowNanos) {
    if (goals.size() < GOALS_MAX) {
      goals.add(new Goal(dueIndex, nowNanos));
    }
    goals.removeIf(goal -> appliedIndex >= Math.min(goal.index(), dueIndex));
    lasts = Duration.ofNanos(goals.isEmpty() ? 0 : nowNanos - goals.getFirst().sinceNanos());
  }

  Duration lasts() {
    return lasts;
  }
}
