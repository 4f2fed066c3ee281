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

  /// The pressure of a follower counts a little less than the leader's own. Otherwise the writers
  /// would always follow the worst of several replicas that are equally fast.
  private static final double FOLLOWER_ALLOWANCE = 0.1;

  /// A pause is not interrupted, so a replica that closes or is elected may wait for this time.
  private static final long FOLLOWER_NANOS_MAX = Duration.ofMillis(500).toNanos();

  private WriteBackpressure() {}

  /// @param pressure of the store, from 0 to 1
  public static long nanos(double pressure, int entryBytes) {
    return Math.min(NANOS_MAX, (long) (entryBytes * 1e9 / bytesPerSecond(pressure)));
  }

  /// Returns the rate at which a follower applies entries at most, which is infinite if its store
  /// keeps up. It is never below 1 MiB a second.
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
