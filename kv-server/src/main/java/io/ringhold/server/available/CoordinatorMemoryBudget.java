package io.ringhold.server.available;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ringhold.server.time.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Bounds the memory of the AVAILABLE operations that this node coordinates. A response's size is
/// unknown in advance, so each reserves what [RowSizeEstimator] estimates for its key.
final class CoordinatorMemoryBudget {
  /// The memory that is reserved for one page of a scan in flight.
  static final long PAGE_BYTES = 768 << 10;

  private static final int BYTES = 24 << 20;
  private static final int OPERATION_BYTES = 4 << 10;

  private final Semaphore free = new Semaphore(BYTES, true);
  private final Map<Integer, RowSizeEstimator> sizes = new ConcurrentHashMap<>();

  RowSizeEstimator sizesIn(ShardId shard) {
    return sizes.computeIfAbsent(shard.keyspaceId(), _ -> new RowSizeEstimator());
  }

  /// Reserves memory, and completes with the action that releases it, or empty if none became free
  /// in time. Only an operation that has to wait gets a thread.
  CompletableFuture<Optional<Runnable>> take(long dataBytes, Deadline deadline) {
    int bytes = (int) Math.min(BYTES, OPERATION_BYTES + dataBytes);
    Optional<Runnable> room = Optional.of(() -> free.release(bytes));
    // Small operations must not overtake a large one for ever.
    if (!free.hasQueuedThreads() && free.tryAcquire(bytes)) {
      return CompletableFuture.completedFuture(room);
    }
    Duration wait = Duration.ofNanos(deadline.remainingNanos() / 2);
    return CompletableFuture.supplyAsync(
        () ->
            Uninterruptibles.tryAcquireUninterruptibly(free, bytes, wait) ? room : Optional.empty(),
        Thread::startVirtualThread);
  }
}
