package io.ringhold.storage.sstable;

/// Bounds what the open tables of all shards hold, as Pebble's table cache does.
///
/// Files and heap are bounded separately. Opening a file again takes one system call. What a table
/// keeps on the heap is far more expensive to get back, because its whole index and filter are read
/// and verified for that.
public final class TableCache {
  private final ClockCache files;
  private final ClockCache tables;

  /// @param filesMax the most table files that stay open between reads
  /// @param heapBytesMax the most heap for the metadata of open tables, outside of the block cache
  public TableCache(long filesMax, long heapBytesMax) {
    files = new ClockCache(filesMax);
    tables = new ClockCache(heapBytesMax);
  }

  public static TableCache unbounded() {
    return new TableCache(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  ClockCache files() {
    return files;
  }

  ClockCache tables() {
    return tables;
  }
}
