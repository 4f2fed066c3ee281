package io.ringhold.server.raft.replica;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Limits how many checkpoints (Raft snapshots) a node downloads at the same time.
final class FetchQueue {
  private static final int AT_ONCE_MAX = 2;

  enum Priority {
    /// The fetch waits for its turn.
    NORMAL,
    /// The shard takes no writes until the fetch has ended, so the fetch begins at once.
    URGENT,
    /// The shard has another leader, whose log may make the fetch needless.
    OBSOLETE
  }

  /// Reports the current priority of a fetch. It is polled while the fetch waits.
  interface Waiter {
    Priority priority() throws IOException;
  }

  interface Turn extends AutoCloseable {
    @Override
    void close();
  }

  private final Semaphore turns = new Semaphore(AT_ONCE_MAX, true);
  private final Duration period;

  FetchQueue(Duration period) {
    this.period = period;
  }

  /// Waits for a download slot, which closing the result frees. An urgent fetch goes on without
  /// one. Throws [InterruptedException] also when the fetch has become obsolete.
  Turn await(Waiter waiter) throws IOException, InterruptedException {
    for (long waitMs = 0;
        !turns.tryAcquire(waitMs, TimeUnit.MILLISECONDS);
        waitMs = period.toMillis()) {
      switch (waiter.priority()) {
        case NORMAL -> {}
        case URGENT -> {
          return () -> {};
        }
        case OBSOLETE -> throw new InterruptedException("the shard has begun a new term");
      }
    }
    return turns::release;
  }
}
