package io.ringhold.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The moment at which a call ends, answered or not.
record Deadline(long nanoTime) {
  static Deadline in(Duration span) {
    return new Deadline(System.nanoTime() + span.toNanos());
  }

  Duration remaining() {
    return Duration.ofNanos(Math.max(0, nanoTime - System.nanoTime()));
  }

  Duration remaining(Duration most) {
    return shorter(remaining(), most);
  }

  static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /// Sleeps, unless the deadline would pass meanwhile: then it returns false at once.
  boolean sleep(Duration span) throws InterruptedException {
    if (span.compareTo(remaining()) >= 0) {
      return false;
    }
    TimeUnit.NANOSECONDS.sleep(span.toNanos());
    return true;
  }
}
