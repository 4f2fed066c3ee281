package io.ringhold.client;

import java.time.Duration;
import java.util.function.Supplier;

/// The deadline and backoff of a read-modify-write call that starts again after each conflict.
final class ConflictRetryTimer {
  private final KvClient client;
  private final Supplier<String> what;
  private final Deadline deadline;
  private final Deadline lastRound;
  private final Backoff backoff = new Backoff();

  /// @param what supplies the error message for a call that runs out of time
  ConflictRetryTimer(KvClient client, Supplier<String> what) {
    this.client = client.inOneCluster();
    this.what = what;
    Duration time = client.options().deadline();
    deadline = Deadline.in(time);
    // A write that the deadline cuts off is indeterminate, so no round begins shortly before it.
    lastRound = Deadline.in(time.multipliedBy(3).dividedBy(4));
  }

  /// Returns the client with its deadline set to the remaining time, or throws if none remains.
  KvClient client() {
    Duration left = deadline.remaining();
    if (left.isZero()) {
      throw outOfTime();
    }
    return client.withDeadline(left);
  }

  boolean hasTime() {
    return !lastRound.remaining().isZero();
  }

  /// Throws in the last quarter of the deadline, which is too late to read and write once more.
  void requireTime() {
    if (!hasTime()) {
      throw outOfTime();
    }
  }

  /// Backs off before the retry after a conflict, or throws if too little time is left for one.
  void pause() {
    try {
      if (!lastRound.sleep(backoff.next(Duration.ZERO))) {
        throw outOfTime();
      }
    } catch (InterruptedException e) {
      throw ShardCaller.interrupted(e);
    }
  }

  private KvException outOfTime() {
    return new UnavailableException(
        "NOT_APPLIED", what.get() + ". Nothing was written; try again with more time");
  }
}
