package io.ringhold.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The calls of a [Store] in a form that returns futures.
///
/// Calls that are under way together have no order, and their arguments must not change meanwhile.
/// The wait for a thread counts towards the deadline. Cancelling a future does not stop a call that
/// has begun.
public final class AsyncStore<V> {
  /// The thread limit, which equals the number of writes that one Raft log entry can carry.
  private static final int THREADS_MAX = 256;

  static final Executor THREADS = threads();

  private final Store<V> blocking;
  private final Duration deadline;
  private final Executor executor;
  private final TracePropagator traces;

  AsyncStore(Store<V> blocking, Duration deadline, Executor executor, TracePropagator traces) {
    this.blocking = blocking;
    this.deadline = deadline;
    this.executor = executor;
    this.traces = traces;
  }

  public CompletableFuture<Optional<V>> get(String key) {
    return call(store -> store.get(key));
  }

  public CompletableFuture<Optional<Stored<V>>> entry(String key) {
    return call(store -> store.entry(key));
  }

  public CompletableFuture<Long> put(String key, V value, WriteOption... options) {
    return call(store -> store.put(key, value, options));
  }

  public CompletableFuture<Boolean> delete(String key, WriteOption... condition) {
    return call(store -> store.delete(key, condition));
  }

  public CompletableFuture<V> update(String key, UnaryOperator<V> change) {
    return call(store -> store.update(key, change));
  }

  public CompletableFuture<V> update(String key, V initial, UnaryOperator<V> change) {
    return call(store -> store.update(key, initial, change));
  }

  public CompletableFuture<Long> increment(String key, long by, WriteOption... options) {
    return call(store -> store.increment(key, by, options));
  }

  public CompletableFuture<Optional<Duration>> ttl(String key) {
    return call(store -> store.ttl(key));
  }

  public CompletableFuture<Boolean> expire(String key, Duration ttl, WriteOption... condition) {
    return call(store -> store.expire(key, ttl, condition));
  }

  public CompletableFuture<Boolean> persist(String key, WriteOption... condition) {
    return call(store -> store.persist(key, condition));
  }

  public CompletableFuture<Map<String, V>> getMany(Collection<String> keys) {
    return call(store -> store.getMany(keys));
  }

  public CompletableFuture<Long> deleteMany(Collection<String> keys) {
    return call(store -> store.deleteMany(keys));
  }

  public CompletableFuture<List<Long>> batch(Consumer<Batch<V>> writes) {
    return call(store -> store.batch(writes));
  }

  public CompletableFuture<Long> deletePrefix(String prefix) {
    return call(store -> store.deletePrefix(prefix));
  }

  /// Runs any other call asynchronously, such as `store -> store.keys().stream().toList()`.
  public <R> CompletableFuture<R> call(Function<Store<V>, R> call) {
    var end = Deadline.in(deadline);
    return CompletableFuture.supplyAsync(traces.wrap(() -> call.apply(until(end))), executor);
  }

  private Store<V> until(Deadline end) {
    Duration left = end.remaining();
    // Behind a long queue, each write would begin just before its deadline and end indeterminate.
    if (left.compareTo(deadline.dividedBy(4)) <= 0) {
      throw new UnavailableException(
          "CLIENT_BUSY",
          "the call waited too long for a thread, and was not sent; make fewer calls at once, or allow more time");
    }
    return blocking.withDeadline(left);
  }

  private static Executor threads() {
    var pool =
        new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            DaemonThreads.named("ringhold-async"));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
