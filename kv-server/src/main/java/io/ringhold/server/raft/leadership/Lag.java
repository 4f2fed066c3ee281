package io.ringhold.server.raft.leadership;

import java.time.Duration;

/// How long a replica has been working towards an entry that was due. The number of entries does
/// not tell: a few large ones take a new process seconds. It counts from look to look, so a process
/// that was frozen between two writes does not lag.
final class Lag {
  private long goal = -1;
  private long sinceNanos;
  private volatile Duration lasts = Duration.ZERO;

  /// For one thread.
  void look(long appliedIndex, long dueIndex, long nowNanos) {
    if (appliedIndex >= Math.min(goal, dueIndex)) {
      goal = dueIndex;
      sinceNanos = nowNanos;
    }
    lasts = Duration.ofNanos(nowNanos - sinceNanos);
  }

  Duration lasts() {
    return lasts;
  }
}
