package io.ringhold.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Collects the requests for the next shared call while earlier calls are unanswered (ADR 40). It
/// has no thread: the caller of the first request sends the call for all that join it.
final class RequestBatcher<T> {
  private static final int UNANSWERED_CALLS_MAX = 2;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition answerCame = lock.newCondition();
  private List<T> waiting = new ArrayList<>();
  private long newestSent;
  private long newestAnswered;
  private final BatchingBarrier barrier;

  /// @param barrier lets a batch wait until the other batchers that share it have had responses
  RequestBatcher(BatchingBarrier barrier) {
    this.barrier = barrier;
  }

  BatchingBarrier barrier() {
    return barrier;
  }

  record Numbered<T>(long number, List<T> requests) {}

  /// Adds a request. Returns true if it is a batch's first: the caller must then [#take] the batch.
  boolean add(T request) {
    lock.lock();
    try {
      waiting.add(request);
      return waiting.size() == 1;
    } finally {
      lock.unlock();
    }
  }

  /// Blocks while two or more batches are unanswered, for at most `nanosMax` or until an interrupt.
  void awaitTurn(long nanosMax) {
    lock.lock();
    try {
      for (long left = nanosMax;
          left > 0 && newestSent - newestAnswered >= UNANSWERED_CALLS_MAX; ) {
        left = answerCame.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      lock.unlock();
    }
  }

  /// Takes all waiting requests, so that the next one begins a new batch.
  Numbered<T> take() {
    lock.lock();
    try {
      if (newestAnswered == newestSent) {
        barrier.enter(this);
      }
      var batch = new Numbered<>(++newestSent, waiting);
      waiting = new ArrayList<>();
      return batch;
    } finally {
      lock.unlock();
    }
  }

  /// Notes that a response or an error has come for the batch with this number. Older batches no
  /// longer count as unanswered either: they were overtaken, so they wait for something other than
  /// the node's processor, such as a lock.
  void answered(long number) {
    lock.lock();
    try {
      if (number == newestSent && number > newestAnswered) {
        barrier.leave(this);
      }
      newestAnswered = Math.max(newestAnswered, number);
      answerCame.signal();
    } finally {
      lock.unlock();
    }
  }
}
