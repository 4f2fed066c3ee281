package io.ringhold.storage.sstable;

/// Says whether a read fills the block cache, and whether it counts as a use.
enum CachePolicy {
  /// A get or a scan: it counts as a use, and what is missing comes in on trial.
  ASKED,
  /// For whoever reads everything once: the cache stays as it is.
  ONCE,
  /// Ahead of readers who are known to ask for it: it comes in without a trial.
  AHEAD
}
