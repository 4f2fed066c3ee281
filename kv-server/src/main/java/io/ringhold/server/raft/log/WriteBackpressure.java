package io.ringhold.server.raft.log;

import java.time.Duration;

/// Computes the delay between log entries when flushes or compactions fall behind, so that writes
/// slow down before the store has to refuse them.
public final class WriteBackpressure {
  private static final double FROM_PRESSURE = 0.5;

  /// Half way from there to refusal. The rate falls without a step, so it settles where compactions
  /// keep up, on fast disks and on slow ones.
  private static final double HALF_WAY_BYTES_PER_SECOND = 16 << 20;

  /// Far below the timeouts of clients. Where that is not slow enough, writes are refused.
  private static final long NANOS_MAX = Duration.ofMillis(100).toNanos();

  private WriteBackpressure() {}

  /// @param pressure of the store, from 0 to 1
  public static long nanos(double pressure, int entryBytes) {
    return Math.min(NANOS_MAX, (long) (entryBytes * 1e9 / bytesPerSecond(pressure)));
  }

  /// Returns the rate of writes for a store under this pressure, which is infinite if it is low.
  static double bytesPerSecond(double pressure) {
    double odds = Math.max(0, pressure - FROM_PRESSURE) / (1 - pressure);
    return HALF_WAY_BYTES_PER_SECOND / (odds * odds);
  }
}
