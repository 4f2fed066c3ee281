package io.ringhold.client;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks how long the streams of a watch have kept failing. Changes between the failures prove
/// nothing: a node sends those of healthy shards before it reports one that it cannot read.
final class WatchOutageTracker {
  /// A page with changes ends an outage only if it arrives at least this long after the last
  /// failure. An empty page ends it at once, but a busy watch gets none.
  private static final Duration CALM = Duration.ofSeconds(10);

  private final LongSupplier nanos;
  private @Nullable AttemptFailure last;
  private long firstAtNanos;
  private long lastAtNanos;

  WatchOutageTracker(LongSupplier nanos) {
    this.nanos = nanos;
  }

  void failed(AttemptFailure failure) {
    lastAtNanos = nanos.getAsLong();
    if (last == null) {
      firstAtNanos = lastAtNanos;
    }
    last = failure;
  }

  void received(int changes) {
    if (changes == 0 || nanos.getAsLong() - lastAtNanos >= CALM.toNanos()) {
      last = null;
    }
  }

  /// Returns the last failure if it came at least `tolerated` after the outage's first, or null.
  @Nullable KvException lasting(Duration tolerated) {
    return last == null || lastAtNanos - firstAtNanos < tolerated.toNanos()
        ? null
        : last.as(KvException.Kind.UNAVAILABLE);
  }
}
