package io.ringhold.server.available;

import io.ringhold.server.time.Deadline;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Bounds the memory of the AVAILABLE operations that this node coordinates. A response's size is
/// unknown in advance, so each reserves what [RowSizeEstimator] estimates for its key.
final class CoordinatorMemoryBudget {
  /// What a page of a scan can take on its way.
  static final long PAGE_BYTES = 768 << 10;

  private static final int BYTES = 24 << 20;
  private static final int OPERATION_BYTES = 4 << 10;

  private final Semaphore free = new Semaphore(BYTES, true);
  private final Map<Integer, RowSizeEstimator> sizes = new ConcurrentHashMap<>();

  RowSizeEstimator sizesIn(ShardId shard) {
    return sizes.computeIfAbsent(shard.keyspaceId(), _ -> new RowSizeEstimator());
  }

  /// Returns what gives the room back; empty if there was none in time.
  Optional<Runnable> take(long dataBytes, Deadline deadline) throws InterruptedException {
    int bytes = (int) Math.min(BYTES, OPERATION_BYTES + dataBytes);
    return free.tryAcquire(bytes, deadline.remainingNanos() / 2, TimeUnit.NANOSECONDS)
        ? Optional.of(() -> free.release(bytes))
        : Optional.empty();
  }
}
