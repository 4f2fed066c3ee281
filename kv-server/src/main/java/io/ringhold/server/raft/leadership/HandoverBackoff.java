package io.ringhold.server.raft.leadership;

import io.ringhold.server.time.Timing;
import java.time.Duration;

/// Keeps a new leader in office while it is slow but still commits.
///
/// When all nodes are overloaded, a follower looks fit only because it does not lead. The load
/// follows the leadership, so without this the shard would go from one election to the next.
final class HandoverBackoff {
  private static final Duration CLIENTS_WAIT_MAX = Duration.ofSeconds(5);

  private final Timing timing;
  private long term = -1;
  private long termBeganAtNanos;
  private long appliedIndex;
  private long appliedAtNanos;

  HandoverBackoff(Timing timing) {
    this.timing = timing;
  }

  /// Notes a leader's progress, and returns whether it may hand over. It is not thread-safe.
  ///
  /// @param clientsWait shows a hung node that still commits its own entries, such as those that
  ///   end leases
  boolean allows(long currentTerm, long currentIndex, Duration clientsWait, long nowNanos) {
    if (currentTerm != term || currentIndex != appliedIndex) {
      appliedIndex = currentIndex;
      appliedAtNanos = nowNanos;
    }
    if (currentTerm != term) {
      term = currentTerm;
      termBeganAtNanos = nowNanos;
    }
    return clientsWait.compareTo(CLIENTS_WAIT_MAX) >= 0
        || nowNanos - termBeganAtNanos >= timing.betweenHandovers().toNanos()
        || nowNanos - appliedAtNanos >= timing.handover().toNanos();
  }
}
