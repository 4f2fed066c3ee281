package io.ringhold.storage.sstable;

/// Says whether a read fills the block cache, and whether it counts as a use.
enum CachePolicy {
  /// The policy of gets and scans: a hit counts as a use, and a missed block is offered to the
  /// cache.
  ASKED,
  /// The policy of a single pass over a table, as in a compaction: the cache does not change.
  ONCE,
  /// The policy of cache warming: the block is known to be in demand, so it skips probation.
  AHEAD
}
