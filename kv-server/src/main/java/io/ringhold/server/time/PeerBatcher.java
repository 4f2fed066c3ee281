package io.ringhold.server.time;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Batches the requests for one other node. Only a few calls are open at a time, and all requests
/// that wait share the next one. So batches grow by themselves when that node is slow or busy.
///
/// A request never joins a call that was already sent. Linearizable reads depend on that.
public final class PeerBatcher<R> {
  public interface Sender<R> {
    /// Makes one call without blocking, and sees to it that each of its requests is answered, also
    /// if the call fails. The call counts as open until the returned future completes.
    CompletableFuture<?> send(List<R> batch);
  }

  private final int callsMax;
  private final Executor executor;
  private final Sender<R> sender;
  private List<R> waiting = new ArrayList<>();
  private int calls;

  /// @param executor runs the sender. All requests that are added until it runs go into one call
  public PeerBatcher(int callsMax, Executor executor, Sender<R> sender) {
    this.callsMax = callsMax;
    this.executor = executor;
    this.sender = sender;
  }

  /// Returns a batcher that sends when the current [BatchingScope] ends, with no limit on calls.
  ///
  /// @param sender sends a batch without blocking, and sees to it that each request is answered
  public static <R> PeerBatcher<R> withinScopes(Consumer<List<R>> sender) {
    return new PeerBatcher<>(
        1,
        BatchingScope::atEndOrNow,
        batch -> {
          sender.accept(batch);
          return CompletableFuture.completedFuture(batch);
        });
  }

  public void add(R request) {
    synchronized (this) {
      waiting.add(request);
      if (waiting.size() > 1 || calls == callsMax) {
        return; // The first waiting request, or the end of a call, arranges the next call.
      }
    }
    executor.execute(this::sendWaiting);
  }

  /// Requeues requests that were given to the sender, ahead of the waiting ones, for a later call.
  public synchronized void putBack(List<? extends R> requests) {
    waiting.addAll(0, requests);
  }

  /// Removes and returns all requests that have not been sent.
  public synchronized List<R> drain() {
    List<R> drained = waiting;
    waiting = new ArrayList<>();
    return drained;
  }

  private void sendWaiting() {
    for (List<R> batch = beginCall(); !batch.isEmpty(); batch = beginCall()) {
      // A sender that throws must not keep its call open for ever.
      CompletableFuture<?> call =
          CompletableFuture.completedFuture(batch).thenCompose(sender::send);
      if (call.isDone()) {
        var _ = endCall();
      } else {
        var _ =
            call.whenComplete((_, _) -> {
              if (endCall()) {
                executor.execute(this::sendWaiting);
              }
            });
      }
    }
  }

  private synchronized List<R> beginCall() {
    if (calls == callsMax || waiting.isEmpty()) {
      return List.of();
    }
    calls++;
    return drain();
  }

  private synchronized boolean endCall() {
    calls--;
    return !waiting.isEmpty();
  }
}
