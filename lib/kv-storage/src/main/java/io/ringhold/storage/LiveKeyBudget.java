package io.ringhold.storage;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the memory of all [LiveKeyCache]s of an [Engine] together.
///
/// It evicts the span with the lowest rank, whichever cache has it. So a busy shard can use the
/// room of idle ones.
final class LiveKeyBudget {
  private final long bytesMax;
  private final List<LiveKeyCache> caches = new CopyOnWriteArrayList<>();
  private final AtomicLong evictedRank = new AtomicLong();

  LiveKeyBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  LiveKeyCache newCache(Shard store) {
    var cache = new LiveKeyCache(store, this, new ScannedSpans(evictedRank));
    caches.add(cache);
    return cache;
  }

  void remove(LiveKeyCache cache) {
    caches.remove(cache);
  }

  /// Evicts cached key ranges until all caches fit the budget. The caller holds no cache's monitor.
  void evict() {
    while (true) {
      long bytes = 0;
      long lowestRank = Long.MAX_VALUE;
      LiveKeyCache lowest = null;
      for (LiveKeyCache cache : caches) {
        bytes += cache.bytes();
        long rank = cache.lowestRank();
        if (rank < lowestRank) {
          lowestRank = rank;
          lowest = cache;
        }
      }
      if (bytes <= bytesMax || lowest == null) {
        return;
      }
      lowest.evictLowest();
    }
  }
}
