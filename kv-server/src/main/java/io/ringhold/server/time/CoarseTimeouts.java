package io.ringhold.server.time;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/// Cheap timeouts for futures that nearly always complete in time. A JDK timer wakes its thread
/// when it is set and again when it is cancelled; here one sweep every few ms serves all futures.
public final class CoarseTimeouts {
  public static final CoarseTimeouts SYSTEM =
      new CoarseTimeouts(
          System::nanoTime,
          poll ->
              CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS, Runnable::run)
                  .execute(poll));

  private record Timeout(CompletableFuture<?> awaited, Deadline deadline) {}

  private final LongSupplier nanos;
  private final Executor soon;
  private final Queue<Timeout> timeouts = new ConcurrentLinkedQueue<>();

  /// The size of `timeouts`. A sweep of that queue is scheduled or running while it is above 0.
  private final AtomicInteger count = new AtomicInteger();

  CoarseTimeouts(LongSupplier nanos, Executor soon) {
    this.nanos = nanos;
    this.soon = soon;
  }

  /// Returns `awaited`, and fails it with a `TimeoutException` if it is not done by the deadline.
  /// Its callbacks must not block, because they would delay all other timeouts.
  public <T> CompletableFuture<T> within(Deadline deadline, CompletableFuture<T> awaited) {
    if (!awaited.isDone()) {
      timeouts.add(new Timeout(awaited, deadline));
      if (count.getAndIncrement() == 0) {
        soon.execute(this::poll);
      }
    }
    return awaited;
  }

  private void poll() {
    long now = nanos.getAsLong();
    int ended = 0;
    for (int left = count.get(); left > 0; left--) {
      Timeout timeout = timeouts.remove();
      if (timeout.awaited().isDone()) {
        ended++;
      } else if (timeout.deadline().atNanos() - now <= 0) {
        timeout.awaited().completeExceptionally(new TimeoutException());
        ended++;
      } else {
        timeouts.add(timeout);
      }
    }
    if (count.addAndGet(-ended) > 0) {
      soon.execute(this::poll);
    }
  }
}
