package io.ringhold.storage;

import java.time.Duration;

/// The tuning of a storage engine. The defaults fit 12 shards into a JVM with 400 MiB of heap: 48
/// MiB of memtables, at most as much again while they are flushed, and 32 MiB of cache.
///
/// @param memtableBytesMax a shard asks for a rotation at this size
/// @param memtableBudgetBytes all memtables of the engine; near it the shard with the largest asks
///   for a rotation
/// @param blockCacheBytes checked table blocks, and pages of indexes and filters, kept in memory
/// @param blockBytesMin a table block ends with the entry that reaches this size
/// @param tableBytesMax a table ends with the entry that makes it reach this size
/// @param levelZeroTablesMax flushed tables of a shard before they are merged
/// @param levelOneBytesMax target of level 1; each further level has ten times as much
/// @param diskFullPause how long to wait before a full disk is tried again
/// @param threads so many flush, and as many compact
/// @param bytesPerSecond what they may write together; 0 for no limit
public record EngineOptions(
    long memtableBytesMax,
    long memtableBudgetBytes,
    long blockCacheBytes,
    int blockBytesMin,
    long tableBytesMax,
    int levelZeroTablesMax,
    long levelOneBytesMax,
    Duration diskFullPause,
    int threads,
    long bytesPerSecond) {
  private static final long MIB = 1 << 20;
  private static final int BLOCK_BYTES_LIMIT = 64 << 10;
  private static final long TABLE_BYTES_LIMIT = 1 << 30;

  /// Up to this heap the other uses of a node leave no room for a larger cache.
  private static final long SMALL_HEAP_BYTES = 512 * MIB;

  /// Building the filter of a table of tiny entries takes dozens of MiB.
  private static final long HEAP_BYTES_PER_THREAD = 256 * MIB;

  /// Within these a table's entries, its index and its filter are counted by an int.
  public EngineOptions {
    if (blockBytesMin > BLOCK_BYTES_LIMIT || tableBytesMax > TABLE_BYTES_LIMIT) {
      throw new IllegalArgumentException(
          "blockBytesMin is %d and tableBytesMax %d; at most %d and %d are possible"
              .formatted(blockBytesMin, tableBytesMax, BLOCK_BYTES_LIMIT, TABLE_BYTES_LIMIT));
    }
    if (threads < 1 || bytesPerSecond < 0) {
      throw new IllegalArgumentException(
          "threads is %d and bytesPerSecond %d; at least 1 and 0 are needed"
              .formatted(threads, bytesPerSecond));
    }
  }

  /// With one thread that flushes and one that compacts, as fast as they can.
  public EngineOptions(
      long memtableBytesMax,
      long memtableBudgetBytes,
      long blockCacheBytes,
      int blockBytesMin,
      long tableBytesMax,
      int levelZeroTablesMax,
      long levelOneBytesMax,
      Duration diskFullPause) {
    this(
        memtableBytesMax,
        memtableBudgetBytes,
        blockCacheBytes,
        blockBytesMin,
        tableBytesMax,
        levelZeroTablesMax,
        levelOneBytesMax,
        diskFullPause,
        1,
        0);
  }

  /// The defaults, with the threads and the cache that a node of this size can afford.
  public static EngineOptions forNode(int processors, long heapBytes, long bytesPerSecond) {
    var small = defaults();
    return new EngineOptions(
        small.memtableBytesMax,
        small.memtableBudgetBytes,
        small.blockCacheBytes + Math.max(0, heapBytes - SMALL_HEAP_BYTES) / 4,
        small.blockBytesMin,
        small.tableBytesMax,
        small.levelZeroTablesMax,
        small.levelOneBytesMax,
        small.diskFullPause,
        Math.clamp(heapBytes / HEAP_BYTES_PER_THREAD, 1, Math.ceilDiv(processors, 2)),
        bytesPerSecond);
  }

  public EngineOptions withoutCache() {
    return new EngineOptions(
        memtableBytesMax,
        memtableBudgetBytes,
        0,
        blockBytesMin,
        tableBytesMax,
        levelZeroTablesMax,
        levelOneBytesMax,
        diskFullPause,
        threads,
        bytesPerSecond);
  }

  public static EngineOptions defaults() {
    return new EngineOptions(
        8 * MIB, 48 * MIB, 32 * MIB, 4 << 10, 16 * MIB, 4, 64 * MIB, Duration.ofSeconds(1));
  }
}
