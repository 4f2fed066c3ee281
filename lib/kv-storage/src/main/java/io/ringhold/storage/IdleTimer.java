package io.ringhold.storage;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Tells a shard's compaction task when the shard has gone a minute without a flush. Compactions
/// are otherwise triggered by flushes, so an idle shard would never make a postponed one.
final class IdleTimer {
  private static final Duration IDLE_AFTER = Duration.ofMinutes(1);

  private final BackgroundScheduler background;
  private final LongSupplier flushes;
  private final Runnable onExpiry;
  private final AtomicLong expiredAtFlushes = new AtomicLong(-1);
  private long startedAtFlushes = -1;

  /// @param flushes counts the shard's flushes
  IdleTimer(BackgroundScheduler background, LongSupplier flushes, Runnable onExpiry) {
    this.background = background;
    this.flushes = flushes;
    this.onExpiry = onExpiry;
  }

  /// Returns whether the shard is idle. If not, it starts the timer, and `onExpiry` runs when it is
  /// time to ask again. Only one thread at a time may call this.
  boolean checkIdle() {
    long count = flushes.getAsLong();
    if (startedAtFlushes != count) {
      startedAtFlushes = count;
      background.compact(
          () -> {
            expiredAtFlushes.accumulateAndGet(count, Math::max);
            onExpiry.run();
          },
          IDLE_AFTER);
    }
    return expiredAtFlushes.get() == count;
  }
}
