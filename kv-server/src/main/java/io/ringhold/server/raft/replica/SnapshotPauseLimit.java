package io.ringhold.server.raft.replica;

import java.time.Duration;
import java.util.function.LongSupplier;

/// Decides how long a snapshot may pause the writes of one shard.
///
/// A snapshot fails if the pause ends before its confirmation. On overloaded nodes, a fixed limit
/// would fail every attempt. So the limit follows what the last snapshots needed.
final class SnapshotPauseLimit {
  private static final long USUAL_MS = 300;
  private static final long LONGEST_MS = 3_000;

  /// How long a slow snapshot keeps the pause limit raised. It covers the cool-down after the
  /// longest pause, and the first step of the next attempt. An older measurement says nothing about
  /// the load, and would let one frozen node pause all shards for seconds.
  private static final Duration REMEMBERED_FOR = Duration.ofSeconds(10);

  private final LongSupplier nanoTime;
  private long raisedMs = USUAL_MS;
  private long measuredAtNanos;

  SnapshotPauseLimit(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// Returns how long a snapshot may pause writes: 300 ms, or more after a slow snapshot. Renewals
  /// wait too, so it is raised to at most half of `leaseEndsInMs`, the time until a lease ends.
  synchronized Duration get(long leaseEndsInMs) {
    return Duration.ofMillis(Math.clamp(leaseEndsInMs / 2, USUAL_MS, limitMs()));
  }

  /// Notes how long a snapshot needed writes paused, so the next may pause twice that, up to 3 s.
  synchronized void needed(Duration time) {
    raisedMs = Math.clamp(Math.max(2 * time.toMillis(), limitMs() / 2), USUAL_MS, LONGEST_MS);
    measuredAtNanos = nanoTime.getAsLong();
  }

  private long limitMs() {
    return nanoTime.getAsLong() - measuredAtNanos < REMEMBERED_FOR.toNanos() ? raisedMs : USUAL_MS;
  }
}
