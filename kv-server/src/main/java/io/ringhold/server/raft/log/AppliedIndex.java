package io.ringhold.server.raft.log;

import io.ringhold.server.time.Deadline;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The index of the last log entry that a replica has applied. Threads can wait for it to advance.
public final class AppliedIndex {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition advanced = lock.newCondition();
  private volatile long index = -1;
  private final AtomicInteger waiting = new AtomicInteger();

  public long get() {
    return index;
  }

  /// Publishes a higher index and wakes the waiting threads. Only one thread at a time may call it.
  void advanceTo(long newIndex) {
    index = newIndex;
    // Volatile write before volatile read, and the mirror image in await: one of the two sees the
    // other.
    if (waiting.get() == 0) {
      return;
    }
    lock.lock();
    try {
      advanced.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the index `wanted` is applied. Returns false if the deadline passes first.
  public boolean await(long wanted, Deadline deadline) throws InterruptedException {
    if (index >= wanted) {
      return true;
    }
    lock.lock();
    try {
      waiting.incrementAndGet();
      while (index < wanted) {
        if (!advanced.await(deadline.remainingNanos(), TimeUnit.NANOSECONDS) && deadline.isOver()) {
          return index >= wanted;
        }
      }
      return true;
    } finally {
      waiting.decrementAndGet();
      lock.unlock();
    }
  }
}
