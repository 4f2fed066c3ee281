package io.ringhold.server.raft.log;

import java.time.Duration;

/// Computes the delay between log entries when flushes or compactions fall behind, so that writes
/// slow down before the store has to refuse them.
public final class WriteBackpressure {
  private static final double FROM_PRESSURE = 0.5;

  /// The write rate at a pressure of 0.75, half way from [#FROM_PRESSURE] to refusal. The rate
  /// falls smoothly, so it settles where compactions keep up, on fast disks and on slow ones.
  private static final double HALF_WAY_BYTES_PER_SECOND = 16 << 20;

  /// The longest delay, far below client timeouts. If that is not slow enough, writes are refused.
  private static final long NANOS_MAX = Duration.ofMillis(100).toNanos();

  /// A follower subtracts this from its store's write pressure (0 to 1), so it slows down later
  /// than a leader. Otherwise the slowest of several similar replicas would always limit writers.
  private static final double FOLLOWER_ALLOWANCE = 0.1;

  /// A follower's longest pause between entries. A close or an election does not interrupt it.
  private static final long FOLLOWER_NANOS_MAX = Duration.ofMillis(500).toNanos();

  private WriteBackpressure() {}

  /// Returns the leader's delay after an entry of this size, at a store pressure from 0 to 1.
  public static long nanos(double pressure, int entryBytes) {
    return Math.min(NANOS_MAX, (long) (entryBytes * 1e9 / bytesPerSecond(pressure)));
  }

  /// Returns the most bytes of log that a follower applies per second at this store pressure. It is
  /// infinite if the store keeps up, and never below 1 MiB.
  static double followerBytesPerSecond(double pressure) {
    return bytesPerSecond(pressure - FOLLOWER_ALLOWANCE);
  }

  /// Returns how long a follower waits before it applies an entry. Flushes are much faster than
  /// compactions, so a backlog would otherwise move from the log into level 0, where it slows reads
  /// and takes far longer to work off.
  static long followerNanos(double pressure, int entryBytes) {
    return Math.min(
        FOLLOWER_NANOS_MAX, (long) (entryBytes * 1e9 / followerBytesPerSecond(pressure)));
  }

  private static double bytesPerSecond(double pressure) {
    double odds = Math.max(0, pressure - FROM_PRESSURE) / (1 - pressure);
    return HALF_WAY_BYTES_PER_SECOND / (odds * odds);
  }
}
