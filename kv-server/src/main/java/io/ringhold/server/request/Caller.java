package io.ringhold.server.request;

import io.ringhold.server.access.Identity;
import io.ringhold.server.failure.Attempt;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.reads.Cohort;
import io.ringhold.server.routing.Trip;
import io.ringhold.server.shard.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Who waits for an answer.
///
/// @param endsHere see [Trip]
/// @param cohort null if each read needs a check of its own
public record Caller(Identity who, boolean endsHere, Line line, @Nullable Cohort cohort) {
  public Caller(Identity who, boolean endsHere, Line line) {
    this(who, endsHere, line, null);
  }

  Trip trip() {
    return new Trip(
        line.deadline(), endsHere, line::hasGone, cohort == null ? new Cohort() : cohort);
  }

  /// For a request of several shards, whose sender cannot be sent on to one leader.
  public Caller anywhere() {
    return new Caller(who, false, line, cohort);
  }

  /// For a request whose reads are one [Cohort].
  Caller together() {
    return new Caller(who, endsHere, line, new Cohort());
  }

  /// For work that may block, when this thread must not. It is not begun for a caller that has
  /// gone.
  public <T> CompletableFuture<Result<T>> aside(Attempt<T> work) {
    return CompletableFuture.supplyAsync(
        () ->
            line.hasGone()
                ? new Result.Failed<>(Errors.refused(Refusal.ABANDONED))
                : Result.of(() -> line.within(work)),
        Thread::startVirtualThread);
  }

  /// Works on all parts at once, and waits for them.
  <P, T> List<Result<T>> sideBySide(List<P> parts, Function<P, Result<T>> work)
      throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Result<T>>> tasks = new ArrayList<>();
      parts.forEach(part -> tasks.add(() -> line.within(() -> work.apply(part))));
      return threads.invokeAll(tasks).stream()
          .map(ended ->
              ended.state() == Future.State.FAILED
                  ? new Result.Failed<T>(Errors.of(ended.exceptionNow()))
                  : ended.resultNow())
          .toList();
    }
  }
}
