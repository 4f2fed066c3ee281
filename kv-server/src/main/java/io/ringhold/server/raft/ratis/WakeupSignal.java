package io.ringhold.server.raft.ratis;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/// Wakes the thread of an [Appender], and remembers a signal that comes before the wait. Ratis
/// 3.3.0 loses such a signal, and an entry would wait for the next heartbeat.
final class WakeupSignal extends AwaitForSignal {
  private final Semaphore signals = new Semaphore(0);

  WakeupSignal() {
    super("appender-wakeup");
  }

  @Override
  public void signal() {
    if (signals.availablePermits() == 0) {
      signals.release();
    }
  }

  @Override
  public void await() throws InterruptedException {
    signals.acquire();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    return signals.tryAcquire(time, unit);
  }
}
