package io.ringhold.server.request;

import io.ringhold.server.access.Identity;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.shard.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The client behind a request: its identity, its call's context and its routing options.
///
/// @param endsHere see [DispatchContext]
/// @param readBatch null if each read needs a check of its own
public record Caller(
    Identity who, boolean endsHere, CallContext call, @Nullable ReadBatch readBatch) {
  public Caller(Identity who, boolean endsHere, CallContext call) {
    this(who, endsHere, call, null);
  }

  DispatchContext dispatchContext() {
    return new DispatchContext(
        call.deadline(),
        endsHere,
        call::hasGone,
        readBatch == null ? new ReadBatch() : readBatch,
        call.span());
  }

  /// For a request of several shards, whose sender cannot be sent on to one leader.
  public Caller anywhere() {
    return new Caller(who, false, call, readBatch);
  }

  /// For a request whose reads are one [ReadBatch].
  Caller together() {
    return new Caller(who, endsHere, call, new ReadBatch());
  }

  /// For work that may block, when this thread must not. It is not begun for a caller that has
  /// gone.
  public <T> CompletableFuture<Result<T>> runAsync(BlockingTask<T> work) {
    return CompletableFuture.supplyAsync(
        () ->
            call.hasGone()
                ? new Result.Failed<>(Errors.refused(Refusal.ABANDONED))
                : Result.of(() -> call.within(work)),
        Thread::startVirtualThread);
  }

  /// Works on all parts at once, and waits for them.
  <P, T> List<Result<T>> inParallel(List<P> parts, Function<P, Result<T>> work)
      throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<Result<T>>> tasks = new ArrayList<>();
      parts.forEach(part -> tasks.add(() -> call.within(() -> work.apply(part))));
      return threads.invokeAll(tasks).stream()
          .map(ended ->
              ended.state() == Future.State.FAILED
                  ? new Result.Failed<T>(Errors.of(ended.exceptionNow()))
                  : ended.resultNow())
          .toList();
    }
  }
}
