package io.ringhold.server.transaction;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes one snapshot for all requests that have arrived while the previous one was being taken.
///
/// A request never joins an attempt that has begun, because that may lack a write which was
/// acknowledged before the request arrived.
final class SnapshotBatcher {
  /// After this time the next attempt begins anyway, because this one may wait for a dead node.
  static final Duration TURN_MAX = Duration.ofSeconds(1);

  interface Attempt {
    SnapshotToken take(List<String> readers, Deadline deadline) throws InterruptedException;
  }

  private record Request(
      String reader, Deadline deadline, CompletableFuture<SnapshotToken> token) {}

  private final Time time;
  private final Attempt attempt;
  private final Consumer<SnapshotToken> release;
  private List<Request> waiting = new ArrayList<>();
  private @Nullable Object turn;

  /// @param release ends the share of a request that has stopped waiting
  SnapshotBatcher(Time time, Attempt attempt, Consumer<SnapshotToken> release) {
    this.time = time;
    this.attempt = attempt;
    this.release = release;
  }

  /// Returns the request's share of the next snapshot. The attempt goes on for the other requests
  /// when this one has timed out.
  synchronized CompletableFuture<SnapshotToken> join(Deadline deadline) {
    var token = new CompletableFuture<SnapshotToken>();
    Future<?> timeout =
        time.schedule(time.until(deadline), () -> token.completeExceptionally(timedOut()));
    var _ = token.whenComplete((_, _) -> timeout.cancel(false));
    waiting.add(new Request(UUID.randomUUID().toString(), deadline, token));
    if (turn == null) {
      begin();
    }
    return token;
  }

  private static RuntimeException timedOut() {
    return Errors.refused(
        Refusal.of(
            Refusal.Reason.DEADLINE,
            "the deadline passed before the snapshot was taken; nothing was read"));
  }

  private void begin() {
    List<Request> requests = waiting;
    waiting = new ArrayList<>();
    var mine = new Object();
    turn = mine;
    Future<?> overdue = time.schedule(TURN_MAX.toNanos(), () -> endTurn(mine));
    Thread.startVirtualThread(() -> {
      answer(requests);
      overdue.cancel(false);
      endTurn(mine);
    });
  }

  private void answer(List<Request> requests) {
    List<String> readers = requests.stream().map(Request::reader).toList();
    Deadline last =
        requests.stream()
            .map(Request::deadline)
            .max(Comparator.comparingLong(time::until))
            .orElseThrow();
    BlockingTask<SnapshotToken> take = () -> attempt.take(readers, last);
    var _ =
        take.runHere()
            .whenComplete((taken, error) -> {
              for (Request request : requests) {
                if (error != null) {
                  request.token().completeExceptionally(error);
                } else if (!request.token().complete(taken.readBy(request.reader()))) {
                  release.accept(taken.readBy(request.reader()));
                }
              }
            });
  }

  private synchronized void endTurn(Object ended) {
    if (ended.equals(turn)) {
      turn = null;
      if (!waiting.isEmpty()) {
        begin();
      }
    }
  }
}
