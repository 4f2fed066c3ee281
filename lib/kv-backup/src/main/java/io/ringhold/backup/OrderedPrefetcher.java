package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Processes the next few items of a list in parallel, and returns the results in list order. A
/// failure is thrown only when its result is taken.
final class OrderedPrefetcher<T, R> implements AutoCloseable {
  /// Each shard that is being restored holds a few new tables in memory, so 512 MiB allow eight.
  static final int SHARDS_AT_ONCE = Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 8);

  interface Work<T, R> {
    R on(T item) throws IOException, InterruptedException;
  }

  /// The workers. They are platform threads, as virtual ones that only compute would starve others.
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final Queue<Future<R>> begun = new ArrayDeque<>();
  private final Iterator<T> items;
  private final int atOnce;
  private final Work<T, R> work;

  OrderedPrefetcher(List<T> items, int atOnce, Work<T, R> work) {
    this.items = items.iterator();
    this.atOnce = atOnce;
    this.work = work;
  }

  static <T, R> List<R> ofShards(List<T> shards, Work<T, R> work) throws IOException {
    List<R> results = new ArrayList<>();
    try (var prefetcher = new OrderedPrefetcher<>(shards, SHARDS_AT_ONCE, work)) {
      while (results.size() < shards.size()) {
        results.add(prefetcher.next());
      }
    }
    return results;
  }

  R next() throws IOException {
    while (begun.size() < atOnce && items.hasNext()) {
      T item = items.next();
      begun.add(threads.submit(() -> work.on(item)));
    }
    try {
      return begun.remove().get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      Throwable cause = requireNonNull(e.getCause());
      Throwables.throwIfUnchecked(cause);
      throw cause instanceof IOException failure ? failure : new IOException(cause);
    }
  }

  @Override
  public void close() {
    var _ = threads.shutdownNow();
    threads.close();
  }
}
