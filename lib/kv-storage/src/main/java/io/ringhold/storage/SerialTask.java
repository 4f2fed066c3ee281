package io.ringhold.storage;

import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Runs one task on a thread pool on request, never twice at once. Each run sees what the one
/// before did, and no thread waits for another.
final class SerialTask {
  private final BiConsumer<Runnable, Duration> pool;
  private final Runnable work;

  /// The delay of the requested run that has not begun yet, or null if none is requested.
  private @Nullable Duration asked;

  private boolean isRunning;

  SerialTask(BiConsumer<Runnable, Duration> pool, Runnable work) {
    this.pool = pool;
    this.work = work;
  }

  /// Requests a run, `delay` after any current run ends. Does nothing if one is waiting to begin.
  synchronized void ask(Duration delay) {
    if (asked == null) {
      asked = delay;
      startIfDue();
    }
  }

  private void run() {
    synchronized (this) {
      asked = null;
      isRunning = true;
    }
    try {
      work.run();
    } finally {
      synchronized (this) {
        isRunning = false;
        startIfDue();
      }
    }
  }

  private void startIfDue() {
    if (asked != null && !isRunning) {
      pool.accept(this::run, asked);
    }
  }
}
