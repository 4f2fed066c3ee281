package io.ringhold.server.raft.leadership;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Measures how long a replica has been behind in applying its log. An entry count would not tell:
/// a few large entries take a new process seconds. Lag counts from the check that first sees an
/// entry, so a process that was frozen between two writes does not lag.
final class ApplyLagTracker {
  /// The most polls whose target index is kept until applied. A replica that lags longer is unfit.
  private static final int GOALS_MAX = 16;

  private record Goal(long index, long sinceNanos) {}

  private final Deque<Goal> goals = new ArrayDeque<>();
  private volatile Duration lasts = Duration.ZERO;

  /// Updates the lag, given the index that should be applied. Only one thread may call this.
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
