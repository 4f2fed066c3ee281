package io.ringhold.server.raft.leadership;

import java.time.Duration;

/// How long a replica has applied nothing although there was something to apply. It counts from
/// look to look, so a process that was frozen between two writes has not stalled.
final class Stall {
  private long applied = -1;
  private long sinceNanos;
  private volatile Duration lasts = Duration.ZERO;

  /// For one thread.
  void look(long appliedIndex, boolean hasMoreToApply, long nowNanos) {
    if (!hasMoreToApply || appliedIndex != applied) {
      sinceNanos = nowNanos;
    }
    applied = hasMoreToApply ? appliedIndex : -1;
    lasts = Duration.ofNanos(nowNanos - sinceNanos);
  }

  Duration lasts() {
    return lasts;
  }
}
