package io.ringhold.storage;

import io.ringhold.storage.io.ReadStats;

/// The memory use and the counters of a storage engine since it was opened.
///
/// @param memtableBytes estimated heap bytes of all memtables of all shards
/// @param flushedBytes the size of the files that flushes have written
/// @param compactedBytes the size of the files that compactions have written
/// @param diskReads the waits for the disk, of all engines that share this one's file system
public record EngineStats(
    int shards,
    long memtableBytes,
    long cacheBytes,
    long cacheHits,
    long cacheMisses,
    long flushedBytes,
    long compactedBytes,
    ReadStats diskReads) {}
