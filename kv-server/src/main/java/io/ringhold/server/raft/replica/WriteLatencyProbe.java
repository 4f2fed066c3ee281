package io.ringhold.server.raft.replica;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/// Measures how long a shard's commands take from its queue to their outcome. It follows one
/// command at a time, so all others pay only for reading a field.
public final class WriteLatencyProbe {
  private final LongSupplier nanos;
  private volatile boolean isFollowing;
  private volatile long sinceNanos;
  private volatile long lastNanos;

  WriteLatencyProbe(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Starts to time a command, unless one is being timed. A race that times two does no harm.
  void submitted(CompletableFuture<?> outcome) {
    if (!isFollowing && !outcome.isDone()) {
      long since = nanos.getAsLong();
      sinceNanos = since;
      isFollowing = true;
      var _ =
          outcome.whenComplete((_, _) -> {
            lastNanos = nanos.getAsLong() - since;
            isFollowing = false;
          });
    }
  }

  /// Returns the latency of the last timed command, or of the current one if that is longer.
  public Duration latency() {
    return Duration.ofNanos(Math.max(lastNanos, isFollowing ? nanos.getAsLong() - sinceNanos : 0));
  }
}
