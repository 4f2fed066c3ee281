package io.ringhold.storage;

import java.time.Duration;

/// The tuning of a storage engine. The defaults fit 12 shards into a JVM with 400 MiB of heap: 48
/// MiB of memtables, at most as much again while they are flushed, and 32 MiB of cache.
///
/// @param memtableBytesMax the size at which a memtable should be flushed
/// @param memtableBudgetBytes the limit for all memtables; near it, the largest should be flushed
/// @param blockCacheBytes the size of the cache for table blocks and for index and filter pages
/// @param blockBytesMin a table block ends with the entry that reaches this size, or a multiple of
///   it in a large engine: see [#blockBytesFor]
/// @param tableBytesMax a compacted table ends with the entry that makes it reach this size
/// @param levelZeroTablesMax the number of tables in level 0 that triggers a compaction
/// @param partitionBytesMin the usual size of the key ranges that are compacted separately. They
///   are larger in a large shard, and a shard up to this size is compacted as a whole
/// @param diskFullPause how long to wait before a full disk is tried again
/// @param threads the number of flush threads, and also of compaction threads
/// @param bytesPerSecond the write rate of flushes and compactions together; 0 for no limit
public record EngineOptions(
    long memtableBytesMax,
    long memtableBudgetBytes,
    long blockCacheBytes,
    int blockBytesMin,
    long tableBytesMax,
    int levelZeroTablesMax,
    long partitionBytesMin,
    Duration diskFullPause,
    int threads,
    long bytesPerSecond) {
  private static final long MIB = 1 << 20;
  private static final int BLOCK_BYTES_LIMIT = 64 << 10;
  private static final long TABLE_BYTES_LIMIT = 1 << 30;

  /// The heap size above which the block cache grows, by a quarter of the additional heap.
  private static final long SMALL_HEAP_BYTES = 512 * MIB;

  /// The cap on one memtable's size; the next constant caps all together. More would make a restart
  /// slow, and a flush would need too much of the space that is reserved for a full disk.
  private static final long MEMTABLE_BYTES_LIMIT = 64 * MIB;

  private static final long MEMTABLE_BUDGET_LIMIT = 256 * MIB;

  /// The heap needed per background thread: the filter of a table can take dozens of MiB to build.
  private static final long HEAP_BYTES_PER_THREAD = 256 * MIB;

  /// The estimated memory that the index entry of one block takes in the block cache.
  private static final int INDEX_BYTES_PER_BLOCK = 35;

  /// The indexes of all tables should fit into the block cache divided by this.
  private static final int INDEX_SHARE = 4;

  /// The largest factor by which blocks grow, which gives 16 KiB by default. With larger blocks a
  /// get would spend too long on decompressing one.
  private static final int BLOCK_GROWTH_MAX = 4;

  /// Blocks grow only while the block cache holds this many. New blocks get only a tenth of the
  /// cache, which must keep the hundreds that are prefetched for the Raft log until they are used.
  private static final int CACHED_BLOCKS_MIN = 4_096;

  /// Checks the limits, which keep a table's entry count, index size and filter size within an int.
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

  /// Creates options with one flush thread, one compaction thread and no rate limit.
  public EngineOptions(
      long memtableBytesMax,
      long memtableBudgetBytes,
      long blockCacheBytes,
      int blockBytesMin,
      long tableBytesMax,
      int levelZeroTablesMax,
      long partitionBytesMin,
      Duration diskFullPause) {
    this(
        memtableBytesMax,
        memtableBudgetBytes,
        blockCacheBytes,
        blockBytesMin,
        tableBytesMax,
        levelZeroTablesMax,
        partitionBytesMin,
        diskFullPause,
        1,
        0);
  }

  /// Returns the defaults, with threads, memtables and cache scaled to the processors and heap.
  /// `bytesPerSecond` limits the writes of flushes and compactions together; 0 is no limit.
  public static EngineOptions forNode(int processors, long heapBytes, long bytesPerSecond) {
    var small = defaults();
    long budget = Math.clamp(heapBytes / 8, small.memtableBudgetBytes, MEMTABLE_BUDGET_LIMIT);
    long memtable = Math.min(budget / 2, MEMTABLE_BYTES_LIMIT);
    return new EngineOptions(
        memtable,
        budget,
        small.blockCacheBytes + Math.max(0, heapBytes - SMALL_HEAP_BYTES) / 4,
        small.blockBytesMin,
        small.tableBytesMax,
        small.levelZeroTablesMax,
        small.levelZeroTablesMax * memtable,
        small.diskFullPause,
        Math.clamp(heapBytes / HEAP_BYTES_PER_THREAD, 1, Math.ceilDiv(processors, 2)),
        bytesPerSecond);
  }

  /// Returns the size at which a flush begins another table. It is far above [#tableBytesMax], so
  /// that each flush normally adds exactly one table to level 0.
  long flushedTableBytesMax() {
    return Math.min(8 * tableBytesMax, TABLE_BYTES_LIMIT);
  }

  /// Returns the size at which the blocks of a new table end, if the engine's tables have
  /// `tableBytes` in all. Larger blocks keep the indexes in the block cache, so that a get needs
  /// one read of the disk instead of three (ADR 57).
  int blockBytesFor(long tableBytes) {
    long blocksMax = blockCacheBytes / INDEX_SHARE / INDEX_BYTES_PER_BLOCK;
    long bytesMax =
        Math.min((long) BLOCK_GROWTH_MAX * blockBytesMin, blockCacheBytes / CACHED_BLOCKS_MIN);
    int bytes = blockBytesMin;
    while (2L * bytes <= bytesMax && tableBytes / bytes > blocksMax) {
      bytes *= 2;
    }
    return Math.min(bytes, BLOCK_BYTES_LIMIT);
  }

  /// Returns the disk space that a compaction must leave free for flushes that run meanwhile.
  long spareDiskBytes() {
    return Math.min(memtableBudgetBytes, MEMTABLE_BYTES_LIMIT);
  }

  public EngineOptions withoutCache() {
    return new EngineOptions(
        memtableBytesMax,
        memtableBudgetBytes,
        0,
        blockBytesMin,
        tableBytesMax,
        levelZeroTablesMax,
        partitionBytesMin,
        diskFullPause,
        threads,
        bytesPerSecond);
  }

  public static EngineOptions defaults() {
    return new EngineOptions(
        24 * MIB, 48 * MIB, 32 * MIB, 4 << 10, 16 * MIB, 4, 96 * MIB, Duration.ofSeconds(1));
  }
}
