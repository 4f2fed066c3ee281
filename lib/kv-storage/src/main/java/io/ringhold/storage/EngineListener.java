package io.ringhold.storage;

import java.time.Duration;

/// Is notified of flushes, compactions and their failures. It runs on the background threads, so it
/// must be quick and must not throw.
public interface EngineListener {
  EngineListener NONE = new EngineListener() {};

  /// Called when a flush has made all of a shard's writes up to `position` durable.
  ///
  /// @param bytes size of the tables written
  default void flushed(String shard, LogPosition position, long bytes, Duration took) {}

  /// Called when a compaction has merged, rewritten or moved tables of `level`.
  ///
  /// @param bytes size of the tables written; 0 when tables only moved
  default void compacted(String shard, int level, long bytes, Duration took) {}

  /// Called when background work fails. After a [StorageException.DiskFull] the work is retried
  /// until there is room. After any other cause the shard accepts no more writes.
  default void failed(String shard, StorageException cause) {}
}
