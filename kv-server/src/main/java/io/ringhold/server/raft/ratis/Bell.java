package io.ringhold.server.raft.ratis;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.AwaitForSignal;

/// Wakes one thread, also if that has not begun to wait yet. Ratis 3.3.0 forgets such a signal, and
/// an entry would wait for the next heartbeat.
final class Bell extends AwaitForSignal {
  private final Semaphore rings = new Semaphore(0);

  Bell() {
    super("bell");
  }

  @Override
  public void signal() {
    if (rings.availablePermits() == 0) {
      rings.release();
    }
  }

  @Override
  public void await() throws InterruptedException {
    rings.acquire();
  }

  @Override
  public boolean await(long time, TimeUnit unit) throws InterruptedException {
    return rings.tryAcquire(time, unit);
  }
}
