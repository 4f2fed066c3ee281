package io.ringhold.server.available;

import io.ringhold.server.time.Deadline;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Bounds the memory of the operations that this node coordinates. How large an answer is shows
/// only when it is there, so each operation counts as large as the largest key seen in its
/// keyspace.
final class Room {
  /// What a page of a scan can take on its way.
  static final long PAGE_BYTES = 768 << 10;

  private static final int BYTES = 24 << 20;
  private static final int OPERATION_BYTES = 4 << 10;

  private final Semaphore free = new Semaphore(BYTES, true);
  private final Map<Integer, Long> largest = new ConcurrentHashMap<>();

  /// Of a key with its siblings.
  long largest(int keyspaceId) {
    return largest.getOrDefault(keyspaceId, 0L);
  }

  void saw(int keyspaceId, long bytes) {
    if (bytes > largest(keyspaceId)) {
      largest.merge(keyspaceId, bytes, Math::max);
    }
  }

  /// Returns what gives the room back; empty if there was none in time.
  Optional<Runnable> take(int keyspaceId, long requestBytes, Deadline deadline)
      throws InterruptedException {
    int bytes = (int) Math.min(BYTES, OPERATION_BYTES + requestBytes + largest(keyspaceId));
    return free.tryAcquire(bytes, deadline.remainingNanos() / 2, TimeUnit.NANOSECONDS)
        ? Optional.of(() -> free.release(bytes))
        : Optional.empty();
  }
}
