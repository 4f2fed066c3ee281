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
      return new Done<>(attempt.call());
    } catch (Failure | InterruptedException e) {
      return new Failed<>(Errors.of(e));
    }
  }

  /// Waits for a request's future, and returns its value or its failure.
  static <T> Result<T> await(CompletableFuture<T> request) {
    return of(() -> BlockingTask.await(request));
  }

  /// Removes the key from a `LOCKED` error. Use it if the key came from a scan, not from the
  /// request, because the caller may lack permission to see it.
  default Result<T> withoutLockedKey() {
    return this instanceof Failed<T>(var why)
            && why.facts().outcome() instanceof Outcome.Refused(var refusal)
            && refusal.reason() == Refusal.Reason.LOCKED
        ? new Failed<>(Errors.refused(refusal.withoutKey()))
        : this;
  }

  default T orThrow() {
    return switch (this) {
      case Done<T>(var value) -> value;
      case Failed<T>(var why) -> throw why;
    };
  }
}
