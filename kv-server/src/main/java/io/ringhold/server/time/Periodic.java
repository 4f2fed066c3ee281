package io.ringhold.server.time;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A thread that runs a task again and again, until it is closed or the task throws.
public final class Periodic implements AutoCloseable {
  private final ScheduledExecutorService timer;

  public Periodic(Thread.Builder thread) {
    timer = Executors.newSingleThreadScheduledExecutor(thread.factory());
  }

  /// Begins with a pause.
  public void every(Duration pause, Runnable task) {
    every(pause, pause, task);
  }

  public void every(Duration first, Duration pause, Runnable task) {
    var _ =
        timer.scheduleWithFixedDelay(
            task, first.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
