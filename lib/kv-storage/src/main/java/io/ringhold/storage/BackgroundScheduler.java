package io.ringhold.storage;

import java.time.Duration;
import java.util.concurrent.locks.Condition;

/// Schedules an engine's flushes, compactions and scrubs. Seeded tests replace it to set the order.
interface BackgroundScheduler {
  void flush(Runnable work, Duration delay);

  void compact(Runnable work, Duration delay);

  void scrub(Runnable work, Duration delay);

  /// Waits, as the holder of its lock and in a loop, for a condition that background work signals.
  void await(Condition changed);

  /// Ends it, and forgets what has not begun. Nothing is running any more: the shards were closed
  /// before.
  void close();
}
