package io.ringhold.storage.sstable;

import java.util.List;

/// Tables in the order of their keys, of which no two overlap.
public final class SortedRun {
  private final Table[] tables;
  private final SortedKeys firstKeys;

  /// @param tables at least one table, in ascending key order and without overlaps
  public SortedRun(List<Table> tables) {
    this.tables = tables.toArray(Table[]::new);
    firstKeys =
        SortedKeys.of(new byte[0], tables.stream().map(table -> table.info().firstKey()).toList());
  }

  /// Returns the only table of the run that could have the key. The key may lie outside its range.
  public Table tableOf(byte[] key) {
    return tables[firstKeys.floor(key)];
  }
}
