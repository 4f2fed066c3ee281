package io.ringhold.server.raft.clock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Measures, on the leader's monotonic clock, a lower bound of the time since a shard's last log
/// entry was proposed. Leases expire by the sum of these times (ADR 24).
public final class EntryStopwatch {
  private final LongSupplier nanos;
  private final LongSupplier appliedAtNanos;
  private long lapTerm = -1;
  private long lapAtNanos;

  /// @param appliedAtNanos returns when this replica applied its last entry. A leader has applied
  ///   all entries of earlier terms, and each of them was proposed before that time
  public EntryStopwatch(LongSupplier nanos, LongSupplier appliedAtNanos) {
    this.nanos = nanos;
    this.appliedAtNanos = appliedAtNanos;
    this.lapAtNanos = nanos.getAsLong();
  }

  synchronized long elapsedMs(long term) {
    return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - beganAtNanos(term));
  }

  /// Returns the milliseconds since the previous log entry, to be written into the next entry, and
  /// restarts the count. Fractions of a millisecond carry over, or a busy shard would count none.
  synchronized long lap(long term) {
    long beganAtNanos = beganAtNanos(term);
    long elapsedMs = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - beganAtNanos);
    lapAtNanos = beganAtNanos + TimeUnit.MILLISECONDS.toNanos(elapsedMs);
    lapTerm = term;
    return elapsedMs;
  }

  private long beganAtNanos(long term) {
    long applied = appliedAtNanos.getAsLong();
    return term == lapTerm || lapAtNanos - applied > 0 ? lapAtNanos : applied;
  }
}
