package io.ringhold.storage.sstable;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringhold.storage.io.MemoryFileSystem;
import java.nio.file.Path;

/// Tables without a file, for those who look at what is known of a table only.
public final class ClosedTables {
  private static final TableDirectory NOWHERE =
      new TableDirectory(new MemoryFileSystem(), Path.of("/nowhere"), TableCache.unbounded());
  private static final BlockCache NO_CACHE = new BlockCache(0);

  private ClosedTables() {}

  /// @param number also says how new its entries are
  /// @param bytes also the number of its entries
  public static Table of(
      long number, String firstKey, String lastKey, long bytes, long tombstones, long mergeAtMs) {
    var properties =
        new TableProperties(
            bytes,
            tombstones,
            mergeAtMs,
            number,
            number,
            firstKey.getBytes(US_ASCII),
            lastKey.getBytes(US_ASCII));
    return new Table(
        NOWHERE, new TableInfo(number, new TableId(0, number), bytes, properties), NO_CACHE);
  }
}
