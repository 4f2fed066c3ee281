package io.ringhold.server.routing;

import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.PeerBatcher;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Decides how long a batch of forwarded requests holds up the next one (ADR 41).
///
/// While few requests are under way, it holds up none. Otherwise the next batch gathers until this
/// one gets its first answer, but only for half of the time that such an answer has lately taken.
/// So nobody waits for a write that has met a lock.
final class ForwardLinger<R extends ForwardLinger.Request> implements PeerBatcher.Sender<R> {
  static final int UNDER_WAY_WITHOUT_LINGER = 4;
  static final Duration LINGER_MAX = Duration.ofMillis(10);

  interface Request {
    CompletableFuture<?> response();
  }

  private final Time time;
  private final Consumer<List<R>> sender;
  private final AtomicInteger underWay = new AtomicInteger();
  private volatile long lingerNanos = LINGER_MAX.toNanos();
  private volatile CompletableFuture<Boolean> lastLinger = new CompletableFuture<>();

  private ForwardLinger(Time time, Consumer<List<R>> sender) {
    this.time = time;
    this.sender = sender;
  }

  /// @param sender sends a batch without blocking, and must complete the response of each request
  static <R extends Request> PeerBatcher<R> batcher(Time time, Consumer<List<R>> sender) {
    return new PeerBatcher<>(1, BatchingScope::atEndOrNow, new ForwardLinger<>(time, sender));
  }

  @Override
  public CompletableFuture<?> send(List<R> batch) {
    long sentAtNanos = time.nanos();
    var linger = new CompletableFuture<Boolean>();
    var firstAnswer = new CompletableFuture<Boolean>();
    lastLinger = linger;
    underWay.addAndGet(batch.size());
    for (R request : batch) {
      var _ =
          request
              .response()
              .whenComplete((_, _) -> {
                boolean areFew = underWay.decrementAndGet() < UNDER_WAY_WITHOUT_LINGER;
                if (firstAnswer.complete(true)) {
                  lingerNanos = Math.min(LINGER_MAX.toNanos(), (time.nanos() - sentAtNanos) / 2);
                }
                (areFew ? lastLinger : linger).complete(true);
              });
    }
    sender.accept(batch);
    if (underWay.get() < UNDER_WAY_WITHOUT_LINGER) {
      linger.complete(true);
    } else {
      Future<?> timer = time.schedule(lingerNanos, () -> linger.complete(true));
      var _ = linger.thenRun(() -> timer.cancel(false));
    }
    return linger;
  }
}
