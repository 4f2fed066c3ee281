package io.ringhold.server.time;

import java.time.Duration;

/// The monotonic clock of whoever waits. Tests have their own.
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

  default Deadline after(Duration time) {
    return new Deadline(nanos() + time.toNanos());
  }

  /// In nanoseconds; 0 when it has passed.
  default long until(Deadline deadline) {
    return Math.max(0, deadline.atNanos() - nanos());
  }
}
