package io.ringhold.server.routing;

import io.ringhold.server.time.BatchingScope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Batches the requests that are forwarded to one other node, with an adaptive linger time.
///
/// While few are under way, each is sent at once. Otherwise they gather until the last batch gets
/// its first answer, but only for half of the time that such an answer has lately taken. So batches
/// grow when the nodes are busy, and nobody waits for a write that has met a lock.
final class ForwardQueue<R extends ForwardQueue.Request> {
  static final int UNDER_WAY_WITHOUT_LINGER = 4;
  static final Duration LINGER_MAX = Duration.ofMillis(10);

  interface Request {
    CompletableFuture<?> response();
  }

  interface Timer {
    void after(long nanos, Runnable task);
  }

  private final LongSupplier nanos;
  private final Timer timer;
  private final Consumer<List<R>> sender;
  private List<R> waiting = new ArrayList<>();
  private int underWay;
  private long lingerNanos = LINGER_MAX.toNanos();
  private Batch last = new Batch(0);

  private static final class Batch {
    final long sentAtNanos;
    boolean hasAnswer;

    Batch(long sentAtNanos) {
      this.sentAtNanos = sentAtNanos;
    }
  }

  /// @param sender must not block, and must see to it that each request ends
  ForwardQueue(LongSupplier nanos, Timer timer, Consumer<List<R>> sender) {
    this.nanos = nanos;
    this.timer = timer;
    this.sender = sender;
  }

  /// A queue that goes by the system's clock.
  static <R extends Request> ForwardQueue<R> of(Consumer<List<R>> sender) {
    return new ForwardQueue<>(
        System::nanoTime,
        (nanos, task) ->
            CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(task),
        sender);
  }

  void add(R request) {
    Batch previous;
    long waitNanos;
    synchronized (this) {
      waiting.add(request);
      if (waiting.size() > 1) {
        return; // The first one has arranged for all to be sent.
      }
      previous = last;
      waitNanos =
          underWay < UNDER_WAY_WITHOUT_LINGER || last.hasAnswer
              ? 0
              : last.sentAtNanos + lingerNanos - nanos.getAsLong();
    }
    Runnable send = () -> sendAfter(previous);
    if (waitNanos > 0) {
      timer.after(waitNanos, send);
    } else if (!BatchingScope.afterwards(send)) {
      send.run();
    }
  }

  /// Does nothing if another batch has followed that one already.
  private void sendAfter(Batch previous) {
    List<R> requests;
    Batch batch;
    synchronized (this) {
      if (!last.equals(previous) || waiting.isEmpty()) {
        return;
      }
      requests = waiting;
      waiting = new ArrayList<>();
      underWay += requests.size();
      batch = new Batch(nanos.getAsLong());
      last = batch;
    }
    for (R request : requests) {
      var _ = request.response().whenComplete((_, _) -> answered(batch));
    }
    sender.accept(requests);
  }

  private void answered(Batch batch) {
    synchronized (this) {
      underWay--;
      if (batch.hasAnswer) {
        return;
      }
      batch.hasAnswer = true;
      lingerNanos = Math.min(LINGER_MAX.toNanos(), (nanos.getAsLong() - batch.sentAtNanos) / 2);
    }
    sendAfter(batch);
  }
}
