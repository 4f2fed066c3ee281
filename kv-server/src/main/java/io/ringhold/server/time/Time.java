package io.ringhold.server.time;

import java.time.Duration;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// A monotonic clock that can also sleep. Tests replace it with a fake.
public interface Time {
  Time SYSTEM =
      new Time() {
        @Override
        public long nanos() {
          return System.nanoTime();
        }

        @Override
        public void pass(Duration time) throws InterruptedException {
          Thread.sleep(time);
        }
      };

  long nanos();

  void pass(Duration time) throws InterruptedException;

  /// Runs a task on another thread. The task must not block, because the tasks that are submitted
  /// in one [BatchingScope] share that thread, which starts when the scope ends.
  default void execute(Runnable task) {
    BatchingScope.executor(this).execute(task);
  }

  /// Runs a non-blocking task after the delay. Cancelling the returned future prevents that.
  default Future<?> schedule(long delayNanos, Runnable task) {
    return ForkJoinPool.commonPool().schedule(task, delayNanos, TimeUnit.NANOSECONDS);
  }

  default Deadline after(Duration time) {
    return new Deadline(nanos() + time.toNanos());
  }

  /// Returns the nanoseconds until the deadline, or 0 if it has passed.
  default long until(Deadline deadline) {
    return Math.max(0, deadline.atNanos() - nanos());
  }
}
