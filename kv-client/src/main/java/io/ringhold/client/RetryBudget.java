package io.ringhold.client;

import java.util.function.LongSupplier;

/// Limits how often all calls of a client together try again after a node was too busy or too slow.
/// Otherwise every call that an overloaded cluster cannot answer would add to its load.
final class RetryBudget {
  /// The largest burst of retries. It covers the calls that fail together when a leader dies.
  static final int BURST = 256;

  static final int ANSWERS_PER_RETRY = 5;

  /// The retries per second that are allowed even if nothing succeeds, to notice a recovery.
  static final int PER_SECOND = 100;

  private final LongSupplier nanos;
  private double retries = BURST;
  private long filledAtNanos;
  private volatile boolean isFull = true;

  RetryBudget(LongSupplier nanos) {
    this.nanos = nanos;
    this.filledAtNanos = nanos.getAsLong();
  }

  void answered() {
    if (!isFull) { // this runs for every answer
      add(1.0 / ANSWERS_PER_RETRY);
    }
  }

  synchronized boolean take() {
    long now = nanos.getAsLong();
    add((now - filledAtNanos) * (PER_SECOND / 1e9));
    filledAtNanos = now;
    if (retries < 1) {
      return false;
    }
    add(-1);
    return true;
  }

  private synchronized void add(double more) {
    retries = Math.min(BURST, retries + more);
    isFull = retries >= BURST;
  }
}
