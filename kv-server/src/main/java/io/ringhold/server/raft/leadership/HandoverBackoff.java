package io.ringhold.server.raft.leadership;

import io.ringhold.server.time.Timing;

/// Keeps a new leader in office while it is slow but still commits.
///
/// When all nodes are overloaded, a follower looks fit only because it does not lead. The load
/// follows the leadership, so without this the shard would go from one election to the next.
final class HandoverBackoff {
  private final Timing timing;
  private long term = -1;
  private long termBeganAtNanos;
  private long appliedIndex;
  private long appliedAtNanos;

  HandoverBackoff(Timing timing) {
    this.timing = timing;
  }

  /// Notes a leader's progress, and returns whether it may hand over. For one thread.
  boolean allows(long currentTerm, long currentIndex, long nowNanos) {
    if (currentTerm != term || currentIndex != appliedIndex) {
      appliedIndex = currentIndex;
      appliedAtNanos = nowNanos;
    }
    if (currentTerm != term) {
      term = currentTerm;
      termBeganAtNanos = nowNanos;
    }
    return nowNanos - termBeganAtNanos >= timing.betweenHandovers().toNanos()
        || nowNanos - appliedAtNanos >= timing.handover().toNanos();
  }
}
