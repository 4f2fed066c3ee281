package io.ringhold.server.request;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/// Limits the memory of all [ChangeCache]s of a node together.
final class ChangeCacheBudget {
  private static final int SHARE_BYTES_MAX = 1 << 20;

  private final long bytesMax;
  private final IntSupplier caches;
  private final AtomicLong bytes = new AtomicLong();

  ChangeCacheBudget(long bytesMax, IntSupplier caches) {
    this.bytesMax = bytesMax;
    this.caches = caches;
  }

  static ChangeCacheBudget ofHeap(IntSupplier caches) {
    return new ChangeCacheBudget(Runtime.getRuntime().maxMemory() / 16, caches);
  }

  /// Returns how many bytes each cache may keep besides its newest page. All shares add up to at
  /// most half of the budget, because a newest page can be much larger than a share.
  long share() {
    return Math.min(SHARE_BYTES_MAX, bytesMax / 2 / Math.max(1, caches.getAsInt()));
  }

  void add(long difference) {
    bytes.addAndGet(difference);
  }

  boolean isExceeded() {
    return bytes.get() > bytesMax;
  }
}
