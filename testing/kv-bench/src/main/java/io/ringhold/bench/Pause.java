package io.ringhold.bench;

import java.time.Duration;

/// Tracks the longest time in which no write was acknowledged to any client of a benchmark.
final class Pause {
  private long lastNanos;
  private long longestNanos;

  Pause(long begunNanos) {
    lastNanos = begunNanos;
  }

  /// Records an acknowledged write. Threads may report out of order.
  synchronized void acknowledged(long atNanos) {
    long gap = atNanos - lastNanos;
    if (gap > 0) {
      longestNanos = Math.max(longestNanos, gap);
      lastNanos = atNanos;
    }
  }

  /// Returns the longest pause so far, including one that has not ended yet.
  synchronized Duration longest(long nowNanos) {
    return Duration.ofNanos(Math.max(longestNanos, nowNanos - lastNanos));
  }
}
