package io.ringhold.server.raft.log;

import java.time.Duration;

/// A rate to which a leader slows its writers for the sake of another replica.
///
/// @param reason completes the sentence "The writes of the shard are slowed, because ..."
public record WriteLimit(double bytesPerSecond, double entriesPerSecond, String reason) {
  /// The longest pause between two entries, so that a shard never stops for another replica. If
  /// that is not slow enough, the log is truncated when its budget is spent.
  private static final Duration PAUSE_MAX = Duration.ofMillis(500);

  /// The time allowed after a copy's last byte for installing it and opening the replica.
  private static final Duration INSTALLATION = Duration.ofSeconds(10);

  /// The share of the log budget to plan with. The rest covers a wrong estimate of a copy's end.
  private static final double PLANNED_SHARE = 0.8;

  /// Returns the write rate at which the log stays within `budget` until a shard copy ends, which
  /// needs `remaining` more. `held` is the log that has built up since the copy's checkpoint.
  public static WriteLimit untilCopyEnds(LogBudget budget, LogBudget held, Duration remaining) {
    double seconds = remaining.plus(INSTALLATION).toMillis() / 1e3;
    return new WriteLimit(
        Math.max(0, PLANNED_SHARE * budget.bytes() - held.bytes()) / seconds,
        Math.max(0, PLANNED_SHARE * budget.entries() - held.entries()) / seconds,
        ("a copy of the shard needs %d s more, and until then the log must fit into %d MiB of disk"
                + " and %d entries on the heap. A higher `kv move limit` ends the copy sooner")
            .formatted(remaining.toSeconds(), budget.bytes() >> 20, budget.entries()));
  }

  /// Returns the limit for a write rate that a follower has asked for; see [ApplyRateTracker].
  public static WriteLimit ofFollower(String node, long bytesPerSecond) {
    return new WriteLimit(
        (double) bytesPerSecond,
        Double.POSITIVE_INFINITY,
        "node %s would fall behind, or never catch up, above %d MiB a second"
            .formatted(node, bytesPerSecond >> 20));
  }

  /// Returns how long the leader must wait after an entry of this size to stay within the limit.
  long pauseNanos(int entryBytes) {
    double seconds = Math.max(Math.max(1, entryBytes) / bytesPerSecond, 1 / entriesPerSecond);
    return Math.min(PAUSE_MAX.toNanos(), (long) (seconds * 1e9));
  }
}
