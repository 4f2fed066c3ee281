package io.ringhold.storage;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Limits the bytes a second that all flushes and compactions of an engine write together.
///
/// Only compactions wait, also for the bytes of flushes. A flush that waited would soon stop the
/// thread that applies the log, and reads with it. Compactions keep half of the rate at least,
/// because nothing slows the flushes of a follower down.
final class WriteRateLimiter {
  /// The most idle time whose unused rate can be spent in a later burst.
  private static final long BURST_NANOS = Duration.ofMillis(100).toNanos();

  /// The longest single sleep of a throttled compaction, and so the most that it delays a close.
  private static final long SLEEP_NANOS_MAX = Duration.ofMillis(20).toNanos();

  private final long bytesPerSecond;
  private final double nanosPerByte;
  private final LongSupplier clock;
  private final LongConsumer sleep;

  /// The clock time at which the rate limit will have covered all bytes charged so far.
  private long paidAtNanos;

  /// The flushed bytes that compactions have yet to be throttled for, at most one second's worth.
  private long owedBytes;

  /// @param bytesPerSecond 0 for no limit
  /// @param clock returns nanoseconds, the unit that `sleep` takes
  WriteRateLimiter(long bytesPerSecond, LongSupplier clock, LongConsumer sleep) {
    this.bytesPerSecond = bytesPerSecond;
    nanosPerByte = bytesPerSecond == 0 ? 0 : 1e9 / bytesPerSecond;
    this.clock = clock;
    this.sleep = sleep;
    paidAtNanos = clock.getAsLong();
  }

  synchronized void flushed(long bytes) {
    owedBytes = Math.min(owedBytes + bytes, bytesPerSecond);
  }

  /// Counts bytes that a compaction wrote, plus at most as many that flushes wrote, against the
  /// rate limit. Sleeps until the limit allows them or `cancelled` returns true.
  void compacted(long bytes, BooleanSupplier cancelled) {
    long until = charge(bytes);
    for (long left = until - clock.getAsLong();
        left > 0 && !cancelled.getAsBoolean();
        left = until - clock.getAsLong()) {
      sleep.accept(Math.min(left, SLEEP_NANOS_MAX));
    }
  }

  private synchronized long charge(long bytes) {
    long flushed = Math.min(owedBytes, bytes);
    owedBytes -= flushed;
    long nanos = (long) ((bytes + flushed) * nanosPerByte);
    long now = clock.getAsLong();
    paidAtNanos = now + Math.max(paidAtNanos - now, -BURST_NANOS) + nanos;
    return paidAtNanos;
  }
}
