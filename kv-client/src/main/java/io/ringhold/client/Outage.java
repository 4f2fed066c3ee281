package io.ringhold.client;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Whether the streams of a watch keep failing. Changes between the failures prove nothing: a node
/// sends those of the healthy shards before it tells of a shard that it cannot read.
final class Outage {
  /// A busy watch gets no empty page, so this long without a failure also ends an outage.
  private static final Duration CALM = Duration.ofSeconds(10);

  private final LongSupplier nanos;
  private @Nullable Failure last;
  private long firstAtNanos;
  private long lastAtNanos;

  Outage(LongSupplier nanos) {
    this.nanos = nanos;
  }

  void failed(Failure failure) {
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

  /// Null unless the failures have gone on for longer than is tolerated.
  @Nullable KvException lasting(Duration tolerated) {
    return last == null || lastAtNanos - firstAtNanos < tolerated.toNanos()
        ? null
        : last.as(KvException.Kind.UNAVAILABLE, last.message());
  }
}
