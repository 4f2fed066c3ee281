package io.ringhold.server.raft.log;

import java.util.concurrent.TimeUnit;

/// Decides how long the next log entry waits for more commands.
///
/// Most clients write again as soon as they have an answer, so the entry waits until as many
/// commands have come as the last one answered. On a busy node they take longer to come back, and
/// commits take longer too. So the waits grow with the time of the recent commits (ADR 40).
final class BatchDelay {
  private static final long TOTAL_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(3);
  private static final long TOTAL_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

  /// The entry is proposed early when no command has come for this long.
  private static final long GAP_NANOS_MIN = TimeUnit.MICROSECONDS.toNanos(600);

  /// The weight of the newest commit in the moving average is one in so many.
  private static final int SMOOTHING = 8;

  private long commitNanos;
  private long appliedAtNanos;
  private int expected;

  /// @param expected the commands of the entry, plus those that came while it was under way
  void applied(int expected, long proposedAtNanos, long nowNanos) {
    this.expected = expected;
    appliedAtNanos = nowNanos;
    // One stalled commit must not delay the many entries after it.
    long took = Math.min(nowNanos - proposedAtNanos, 2 * TOTAL_NANOS_MAX);
    commitNanos += (took - commitNanos) / SMOOTHING;
  }

  boolean isFull(int commands) {
    return commands >= expected;
  }

  /// Returns 0 when the entry is due.
  ///
  /// @param arrivedAtNanos when the newest of the waiting commands came
  long remainingNanos(int commands, long arrivedAtNanos, long nowNanos) {
    if (isFull(commands)) {
      return 0;
    }
    long total = Math.clamp(commitNanos, TOTAL_NANOS_MIN, TOTAL_NANOS_MAX);
    long gap = GAP_NANOS_MIN + (total - TOTAL_NANOS_MIN);
    long sinceApplied = nowNanos - appliedAtNanos;
    long quiet = Math.min(sinceApplied, nowNanos - arrivedAtNanos);
    return Math.max(0, Math.min(total - sinceApplied, gap - quiet));
  }
}
