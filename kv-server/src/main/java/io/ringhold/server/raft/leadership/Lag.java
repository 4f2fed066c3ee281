package io.ringhold.server.raft.leadership;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// How long a replica has been working towards an entry that was due. The number of entries does
/// not tell: a few large ones take a new process seconds. It counts from look to look, so a process
/// that was frozen between two writes does not lag.
final class Lag {
  /// A replica that is further behind than so many looks is unfit anyway.
  private static final int GOALS_MAX = 16;

  private record Goal(long index, long sinceNanos) {}

  private final Deque<Goal> goals = new ArrayDeque<>();
  private volatile Duration lasts = Duration.ZERO;

  /// For one thread.
  void look(long appliedIndex, long dueIndex, long nowNanos) {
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
