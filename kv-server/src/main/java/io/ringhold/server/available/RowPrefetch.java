package io.ringhold.server.available;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.ParallelReads;
import io.ringhold.storage.CacheProbe;
import io.ringhold.storage.LocalStore;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.io.ReadMode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Brings the rows that a task of the event loop will read into the block cache, on other threads.
///
/// @param rows returns the keys of the rows. It may scan the store, and runs on any thread
/// @param mode says whether the prefetch gives up if too many reads wait for the disk
record RowPrefetch(Function<LocalStore, List<Bytes>> rows, ReadMode mode) {
  /// The most parallel reads of one prefetch, so that anti-entropy leaves the disk to the clients.
  private static final int ROWS_AT_ONCE_MAX = 8;

  boolean isNeededIn(LocalStore store) {
    return CacheProbe.misses(() -> rows.apply(store).forEach(store::get));
  }

  /// Starts the reads. Completes with false if the disk was too busy to take them, and else with
  /// true, even after an error of the store, because the event loop meets that error again.
  CompletableFuture<Boolean> start(LocalStore store) {
    return CompletableFuture.supplyAsync(
            () -> read(() -> rows.apply(store)), BatchingScope.executor(RowPrefetch.class))
        .thenCompose(keys ->
            ParallelReads.start(keys, ROWS_AT_ONCE_MAX, key -> read(() -> store.get(key) != null)))
        .handle((_, thrown) ->
            thrown == null || !(thrown.getCause() instanceof StorageException.ReadRefused));
  }

  private <T> T read(Supplier<T> read) {
    return mode.call(read::get);
  }
}
