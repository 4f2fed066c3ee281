package io.ringhold.verify.check;

import java.time.Duration;

/// Computes the earliest and latest time at which a value's TTL may end, by the clients' clock.
///
/// A shard goes by the clock of whichever node leads it, as long as that is about right.
final class ExpiryBounds {
  /// The margin on both sides of a value's expiry time, for clock differences between leaders. Over
  /// a slow network, leaders know each other's clocks only roughly.
  private static final long SLACK_NANOS = Duration.ofSeconds(2).toNanos();

  private ExpiryBounds() {}

  /// Returns the earliest time at which a write may expire; [Long#MAX_VALUE] if it never does.
  static long earliestEnd(KeyOperation.Write write) {
    return write.ttlNanos() == 0
        ? Long.MAX_VALUE
        : write.start() + Math.max(0, write.ttlNanos() - SLACK_NANOS);
  }

  /// Returns the time by which a value must have expired. It is [Long#MAX_VALUE] if the value has
  /// no TTL, or if the write has no receipt, as when its outcome is unknown.
  static long latestEnd(KeyOperation.Write write) {
    return write.ttlNanos() == 0 || write.receipt() == null
        ? Long.MAX_VALUE
        : write.end() + write.ttlNanos() + SLACK_NANOS;
  }
}
