package io.ringhold.storage;

import java.time.Duration;
import java.util.concurrent.locks.Condition;

/// Schedules an engine's flushes, compactions and scrubs. Seeded tests replace it to set the order.
interface BackgroundScheduler {
  void flush(Runnable work, Duration delay);

  void compact(Runnable work, Duration delay);

  void scrub(Runnable work, Duration delay);

  /// Waits for a signal on `changed`. Callers must hold that condition's lock, and call in a loop.
  void await(Condition changed);

  /// Discards the tasks that have not begun. None is running, because the shards are closed first.
  void close();
}
