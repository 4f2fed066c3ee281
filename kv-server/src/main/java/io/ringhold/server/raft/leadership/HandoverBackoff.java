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

  /// Records the leader's term and applied index, and when each last changed. Not thread-safe.
  void poll(long currentTerm, long currentIndex, long nowNanos) {
    if (currentTerm != term || currentIndex != appliedIndex) {
      appliedIndex = currentIndex;
      appliedAtNanos = nowNanos;
    }
    if (currentTerm != term) {
      term = currentTerm;
      termBeganAtNanos = nowNanos;
    }
  }

  /// Whether a slow leader may hand over: it has led for a while, has stopped applying entries, or
  /// keeps clients waiting for seconds. A term that [#poll] has not seen yet counts as just begun.
  ///
  /// @param clientsWait how long requests queue on the node. A hung node may still commit entries
  boolean allows(long currentTerm, Duration clientsWait, long nowNanos) {
    return clientsWait.compareTo(CLIENTS_WAIT_MAX) >= 0
        || (currentTerm == term
            && (nowNanos - termBeganAtNanos >= timing.betweenHandovers().toNanos()
                || nowNanos - appliedAtNanos >= timing.handover().toNanos()));
  }
}
