package io.ringhold.server.time;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A thread that runs a task again and again, until it is closed.
public final class PeriodicRunner implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(PeriodicRunner.class.getName());

  private final ScheduledExecutorService timer;

  public PeriodicRunner(Thread.Builder thread) {
    timer = Executors.newSingleThreadScheduledExecutor(thread.factory());
  }

  /// Runs the task repeatedly with this pause between runs, and also before the first run.
  public void every(Duration pause, Runnable task) {
    every(pause, pause, task);
  }

  public void every(Duration first, Duration pause, Runnable task) {
    var _ =
        timer.scheduleWithFixedDelay(
            () -> run(task), first.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  /// Runs the task and logs its exception, which would otherwise silently cancel all later runs.
  private void run(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      if (!timer.isShutdown()) {
        LOG.log(System.Logger.Level.ERROR, "a background task failed, and will run again", e);
      }
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
