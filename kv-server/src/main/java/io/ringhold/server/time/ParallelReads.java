package io.ringhold.server.time;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Makes many reads of a store, so that those which wait for the disk do so side by side. They
/// share one virtual thread until one waits; see [BatchingScope#continueOnAnotherThread].
public final class ParallelReads {
  private static final Executor THREAD = BatchingScope.executor(ParallelReads.class);

  private ParallelReads() {}

  /// Calls `read` for each item in the background, in list order and at most `atOnceMax` at a time.
  /// The result completes after all calls. If one throws, it fails, and no further call begins.
  public static <T> CompletableFuture<Void> start(List<T> items, int atOnceMax, Consumer<T> read) {
    var next = new AtomicInteger();
    Runnable reader =
        () -> {
          try {
            for (int at; (at = next.getAndIncrement()) < items.size(); ) {
              read.accept(items.get(at));
            }
          } finally {
            next.set(items.size());
          }
        };
    if (items.size() == 1) {
      // The single reads of a burst of requests share a thread, too.
      return CompletableFuture.runAsync(reader, THREAD);
    }
    var readers = new CompletableFuture<?>[Math.min(items.size(), atOnceMax)];
    BatchingScope.of(() -> Arrays.setAll(readers, _ -> CompletableFuture.runAsync(reader, THREAD)));
    return CompletableFuture.allOf(readers);
  }
}
