package io.ringhold.storage.sstable;

/// Says whether a read fills the block cache, and whether it counts as a use.
enum CachePolicy {
  /// For gets and scans: a hit counts as a use, and a miss is added to the cache's small queue.
  ASKED,
  /// For a single pass over a table, as in a compaction: the read does not change the cache.
  ONCE,
  /// For cache warming: the block is known to be in demand, so it goes straight to the large queue.
  AHEAD
}
