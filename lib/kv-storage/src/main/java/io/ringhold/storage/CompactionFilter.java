package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.entry.Entry;
import java.util.function.Predicate;

/// A compaction filter: it says which keys a shard must keep. Nobody reads the others any more.
public interface CompactionFilter {
  CompactionFilter ALL = _ -> _ -> true;

  /// @param attachment of the shard's last durable flush: after a crash the shard is read as it was
  ///   then, so nothing newer may decide
  /// @return what several threads may ask at once
  Predicate<Entry> of(Bytes attachment);

  /// Merges keep the values that expire after this time, even if the shard's time has passed it.
  ///
  /// @param attachment as for [#of]
  default long expiryHorizonMs(Bytes attachment) {
    return Long.MAX_VALUE;
  }
}
