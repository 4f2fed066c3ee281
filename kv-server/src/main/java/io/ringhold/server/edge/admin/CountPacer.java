package io.ringhold.server.edge.admin;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/// Throttles background key counting to a share of one processor. Counts that share a pacer take
/// turns page by page.
final class CountPacer {
  /// How long counting may run without a pause.
  static final Duration BURST = Duration.ofSeconds(1);

  /// The throttle's ratio: after its initial burst, counting runs for 1/SHARE of the time.
  private static final int SHARE = 20;

  private final Time time;
  private final ReentrantLock fairLock = new ReentrantLock(true);

  /// When all counting so far will be paid for: counting for a time t moves this on by SHARE * t.
  private long restedAtNanos;

  CountPacer(Time time) {
    this.time = time;
    this.restedAtNanos = time.nanos();
  }

  <T> T run(BlockingTask<T> step) throws InterruptedException {
    fairLock.lockInterruptibly();
    try {
      long pauseNanos = restedAtNanos - time.nanos() - SHARE * BURST.toNanos();
      if (pauseNanos > 0) {
        time.pass(Duration.ofNanos(pauseNanos));
      }
      long began = time.nanos();
      T result = step.call();
      restedAtNanos = Math.max(restedAtNanos, began) + SHARE * (time.nanos() - began);
      return result;
    } finally {
      fairLock.unlock();
    }
  }
}
