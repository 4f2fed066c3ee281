package io.ringhold.server.failure;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// A task that may block, and either returns a result or throws a [Failure].
public interface BlockingTask<T> {
  T make() throws InterruptedException;

  /// Does the work on a new thread.
  static <T> CompletableFuture<T> fork(BlockingTask<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.make();
          } catch (InterruptedException e) {
            throw Errors.of(e);
          }
        },
        Thread::startVirtualThread);
  }

  /// Waits for work that has begun, and throws what it has thrown.
  static <T> T await(CompletableFuture<T> work) throws InterruptedException {
    try {
      return work.get();
    } catch (ExecutionException _) {
      throw Errors.of(work.exceptionNow());
    }
  }
}
