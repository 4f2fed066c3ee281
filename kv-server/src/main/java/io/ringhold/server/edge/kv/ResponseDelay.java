package io.ringhold.server.edge.kv;

import io.ringhold.server.edge.load.MessageBatcher.Timer;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Holds the first responses to one message of writes until its other responses are ready.
///
/// Each shard commits its writes at another moment. A response message for each shard costs the
/// node and the client processor time. The wait is limited, so a shard that is late, or a write
/// that waits for a lock, is answered separately.
final class ResponseDelay {
  private static final Duration DELAY_MAX = Duration.ofMillis(20);

  /// No wait begins this close to the call's deadline, because a client ignores late responses.
  private static final Duration URGENT_WITHIN = Duration.ofMillis(200);

  private final Timer timer;
  private final long urgentFromNanos;
  private final long receivedAtNanos;
  private int unready;
  private @Nullable Runnable cancelTimer;

  /// @param requests the number of responses to wait for. With 0, no response is held
  ResponseDelay(int requests, long receivedAtNanos, Deadline deadline, Timer timer) {
    this.urgentFromNanos = deadline.atNanos() - URGENT_WITHIN.toNanos();
    this.unready = requests;
    this.receivedAtNanos = receivedAtNanos;
    this.timer = timer;
  }

  /// Notes that one more response of the message is ready.
  synchronized void noteReady() {
    unready--;
  }

  /// Returns whether the ready responses should wait for the others. If so, `send` runs when they
  /// have waited for as long as the message has taken until now, or for [#DELAY_MAX].
  synchronized boolean holds(long nowNanos, Runnable send) {
    if (unready <= 0 || nowNanos - urgentFromNanos >= 0) {
      if (cancelTimer != null) {
        cancelTimer.run();
        cancelTimer = null;
      }
      return false;
    }
    if (cancelTimer == null) {
      long millis = Duration.ofNanos(nowNanos - receivedAtNanos).toMillis();
      Duration delay = Duration.ofMillis(Math.clamp(millis, 1, DELAY_MAX.toMillis()));
      cancelTimer = timer.schedule(delay, () -> expire(send));
    }
    return true;
  }

  private void expire(Runnable send) {
    synchronized (this) {
      cancelTimer = null;
    }
    send.run();
  }
}
