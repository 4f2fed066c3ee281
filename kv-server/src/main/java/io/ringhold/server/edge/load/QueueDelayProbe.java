package io.ringhold.server.edge.load;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// Measures the queueing delay of requests by sending an empty task along the same path.
final class QueueDelayProbe {
  private final Executor executor;
  private final LongSupplier nanos;
  private long sentAtNanos;
  private boolean isUnderWay;
  private long tookNanos;

  QueueDelayProbe(Executor executor, LongSupplier nanos) {
    this.executor = executor;
    this.nanos = nanos;
  }

  /// Returns how long the last probe task was queued, and submits a new one. If a probe is still
  /// queued, submits none, and returns the longer of its wait so far and the previous result.
  synchronized Duration next() {
    if (isUnderWay) {
      return Duration.ofNanos(Math.max(tookNanos, nanos.getAsLong() - sentAtNanos));
    }
    Duration took = Duration.ofNanos(tookNanos);
    isUnderWay = true;
    sentAtNanos = nanos.getAsLong();
    executor.execute(this::arrived);
    return took;
  }

  private synchronized void arrived() {
    isUnderWay = false;
    tookNanos = nanos.getAsLong() - sentAtNanos;
  }
}
