package io.ringhold.bench;

import java.time.Duration;

/// A client with connections of its own that competes for the one lock of the bench.
interface Locker extends AutoCloseable {
  String LOCK = "bench-lock";

  /// The lock's time to live. It outlasts the measurement, so that nothing has to be renewed.
  Duration TTL = Duration.ofMinutes(2);

  /// Waits for the lock, runs the action, and releases the lock.
  void holding(Runnable action);

  @Override
  void close();
}
