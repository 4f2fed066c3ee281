package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.entry.Entry;
import java.util.function.Predicate;

/// Tells compactions which keys a shard must keep. They drop the others, which nobody reads.
public interface CompactionFilter {
  CompactionFilter ALL = _ -> _ -> true;

  /// Returns a thread-safe predicate that accepts the entries to keep.
  ///
  /// @param attachment the metadata saved with the last flush, since a crash undoes any newer state
  Predicate<Entry> of(Bytes attachment);

  /// Returns the latest expiry time that a compaction may act on: an expired value whose expiry is
  /// after this time is still needed, and is kept. The default sets no limit.
  ///
  /// @param attachment the metadata saved with the last flush
  default long expiryHorizonMs(Bytes attachment) {
    return Long.MAX_VALUE;
  }
}
