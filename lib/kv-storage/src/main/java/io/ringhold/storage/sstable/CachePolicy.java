package io.ringhold.storage.sstable;

/// Says whether a read fills the block cache, and whether it counts as a use.
enum CachePolicy {
  /// The policy of gets and scans: a hit counts as a use, and a miss enters the small queue.
  ASKED,
  /// The policy for storing the data block of a client's get. A full cache only records the first
  /// miss, and admits the block on the next one. Lookups use [#ASKED].
  SECOND_MISS,
  /// The policy of a single pass over a table, as in a compaction: the cache does not change.
  ONCE,
  /// The policy of cache warming: the block is known to be in demand, so it skips probation.
  AHEAD
}
