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
  /// So much of an idle time may be made up for.
  private static final long BURST_NANOS = Duration.ofMillis(100).toNanos();

  /// A shard that closes waits no longer than this.
  private static final long NAP_NANOS = Duration.ofMillis(20).toNanos();

  private final long bytesPerSecond;
  private final double nanosPerByte;
  private final LongSupplier clock;
  private final LongConsumer sleep;

  /// From then on, all that was written is within the limit.
  private long paidAtNanos;

  /// Flushed bytes that no compaction has waited for yet; those of one second at most.
  private long owedBytes;

  /// @param bytesPerSecond 0 for no limit
  /// @param clock in nanoseconds, as `sleep` is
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

  /// Waits until these bytes are within the limit, or the work is cancelled.
  void compacted(long bytes, BooleanSupplier cancelled) {
    long until = charge(bytes);
    for (long left = until - clock.getAsLong();
        left > 0 && !cancelled.getAsBoolean();
        left = until - clock.getAsLong()) {
      sleep.accept(Math.min(left, NAP_NANOS));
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
