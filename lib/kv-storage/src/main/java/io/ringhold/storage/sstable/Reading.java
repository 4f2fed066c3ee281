package io.ringhold.storage.sstable;

/// What a read means for the cache.
enum Reading {
  /// A get or a scan: it counts as a use, and what is missing comes in on trial.
  ASKED,
  /// For whoever reads everything once: the cache stays as it is.
  ONCE,
  /// Ahead of readers who are known to ask for it: it comes in without a trial.
  AHEAD
}
