package io.ringhold.client;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Lets a client's next call to a busy node wait for the answers of the other nodes. The callers
/// who get those answers ask again at once, and so fill the call (ADR 44).
final class Barrier {
  private int nodesAwaited;

  /// It closes when the first of several nodes answers, and opens when the last one does.
  private volatile CountDownLatch gate = new CountDownLatch(0);

  synchronized void enter() {
    nodesAwaited++;
  }

  synchronized void leave() {
    if (--nodesAwaited == 0) {
      gate.countDown();
    } else if (isOpen()) {
      gate = new CountDownLatch(1);
    }
  }

  boolean isOpen() {
    return gate.getCount() == 0;
  }

  /// When one caller's time is over, all go on, so that their calls stay together.
  void await(long nanosMax) {
    CountDownLatch closed = gate;
    try {
      if (!closed.await(nanosMax, TimeUnit.NANOSECONDS)) {
        closed.countDown();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
