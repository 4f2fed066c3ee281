package io.ringhold.server.request;

import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import java.util.concurrent.CompletableFuture;

/// The result of a request: either a value or a [Failure].
public sealed interface Result<T> {
  record Done<T>(T value) implements Result<T> {}

  record Failed<T>(Failure why) implements Result<T> {}

  static <T> Result<T> of(BlockingTask<T> attempt) {
    try {
      return new Done<>(attempt.make());
    } catch (Failure | InterruptedException e) {
      return new Failed<>(Errors.of(e));
    }
  }

  /// Like [#of], for a chain of futures of which a step may throw a [Failure].
  static <T> CompletableFuture<Result<T>> ofChain(CompletableFuture<Result<T>> chain) {
    return chain.exceptionallyCompose(thrown ->
        thrown.getCause() instanceof Failure why
            ? CompletableFuture.completedFuture(new Failed<>(why))
            : chain);
  }

  /// For a request whose keys the node has found itself. Its caller is not told which one is
  /// locked.
  default Result<T> withoutLockedKey() {
    return this instanceof Failed<T>(var why)
            && why.facts().outcome() instanceof Outcome.Refused(var refusal)
            && refusal.reason() == Refusal.Reason.LOCKED
        ? new Failed<>(Errors.refused(refusal.withoutKey()))
        : this;
  }

  /// For whoever has nothing to add to a failure.
  default T orThrow() {
    return switch (this) {
      case Done<T>(var value) -> value;
      case Failed<T>(var why) -> throw why;
    };
  }
}
