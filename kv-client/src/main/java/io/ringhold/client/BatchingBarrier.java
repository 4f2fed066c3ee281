package io.ringhold.client;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Delays the next batch of requests to a busy node until the other nodes have responded. The
/// callers who get those responses send again at once, and so fill the batch (ADR 44).
final class BatchingBarrier {
  private final Set<Object> awaited = new HashSet<>();

  /// Blocks batches from the time that one awaited node has responded until all of them have.
  private volatile CountDownLatch latch = new CountDownLatch(0);

  synchronized void enter(Object node) {
    awaited.add(node);
  }

  synchronized void leave(Object node) {
    awaited.remove(node);
    if (awaited.isEmpty()) {
      latch.countDown();
    } else if (isOpen()) {
      latch = new CountDownLatch(1);
    }
  }

  boolean isOpen() {
    return latch.getCount() == 0;
  }

  void await(long nanosMax) {
    try {
      if (!latch.await(nanosMax, TimeUnit.NANOSECONDS)) {
        giveUp();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Releases all waiting batches after a timeout, and stops waiting for the unanswered nodes.
  private synchronized void giveUp() {
    awaited.clear();
    latch.countDown();
  }
}
