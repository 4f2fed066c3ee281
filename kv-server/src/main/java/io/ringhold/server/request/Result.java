package io.ringhold.server.request;

import io.ringhold.server.failure.Attempt;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;

/// How a request has ended.
public sealed interface Result<T> {
  record Done<T>(T value) implements Result<T> {}

  record Failed<T>(Failure why) implements Result<T> {}

  static <T> Result<T> of(Attempt<T> attempt) {
    try {
      return new Done<>(attempt.make());
    } catch (Failure | InterruptedException e) {
      return new Failed<>(Errors.of(e));
    }
  }

  /// For whoever has nothing to add to a failure.
  default T orThrow() {
    return switch (this) {
      case Done<T>(var value) -> value;
      case Failed<T>(var why) -> throw why;
    };
  }
}
