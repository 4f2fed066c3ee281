package io.ringhold.server.raft.log;

import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Applies the [WriteLimit]s of a shard to its log entries, and knows whether one of them is what
/// keeps the writers from going faster.
public final class WriteThrottle {
  /// Limits expire after this time unless renewed, so a hung thread cannot slow writers for ever.
  static final Duration LIMITS_LAST = Duration.ofSeconds(5);

  /// A limit counts as slowing the writers only if its pauses fill this share of the time. Writers
  /// below the limit also cause pauses, but those end before the next entry is due.
  private static final double SLOWS_FROM_SHARE = 0.7;

  private final LongSupplier nanos;
  private List<WriteLimit> limits = List.of();
  private long setAtNanos;
  private long pausedNanos;
  private @Nullable String lastReason;
  private @Nullable String slowedBecause;

  public WriteThrottle(LongSupplier nanos) {
    this.nanos = nanos;
    this.setAtNanos = nanos.getAsLong();
  }

  public synchronized void set(List<WriteLimit> newLimits) {
    long now = nanos.getAsLong();
    slowedBecause = pausedNanos > SLOWS_FROM_SHARE * (now - setAtNanos) ? lastReason : null;
    limits = newLimits;
    setAtNanos = now;
    pausedNanos = 0;
  }

  /// Returns how long to wait after an entry of this size, under the strictest current limit.
  public synchronized long pauseNanos(int entryBytes) {
    if (limits.isEmpty() || nanos.getAsLong() - setAtNanos > LIMITS_LAST.toNanos()) {
      return 0;
    }
    long longest = 0;
    for (WriteLimit limit : limits) {
      long pause = limit.pauseNanos(entryBytes);
      if (pause > longest) {
        longest = pause;
        lastReason = limit.reason();
      }
    }
    pausedNanos += longest;
    return longest;
  }

  /// Returns the reason of the limit that slowed the writers between the last two calls of [#set],
  /// or null if none did.
  public synchronized @Nullable String slowedBecause() {
    return slowedBecause;
  }
}
