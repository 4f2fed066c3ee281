package io.ringhold.bench;

import java.time.Duration;

/// Tracks the longest time in which no write was acknowledged to any client of a benchmark.
final class Pause {
  private long lastNanos;
  private long longestNanos;

  Pause(long begunNanos) {
    lastNanos = begunNanos;
  }

  synchronized void acknowledged(long atNanos) {
    long gap = atNanos - lastNanos;
    if (gap > 0) {
      longestNanos = Math.max(longestNanos, gap);
      lastNanos = atNanos;
    }
  }

  /// Returns the longest time without an acknowledged write, counting the time since the last one.
  synchronized Duration longest(long nowNanos) {
    return Duration.ofNanos(Math.max(longestNanos, nowNanos - lastNanos));
  }
}
