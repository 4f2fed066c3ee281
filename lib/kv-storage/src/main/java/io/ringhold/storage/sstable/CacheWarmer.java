package io.ringhold.storage.sstable;

import java.io.Closeable;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;

/// Loads those blocks of a newly compacted table into the cache whose keys were cached before, or
/// they would all turn cold at once. Holds its table until it is closed.
public final class CacheWarmer implements Closeable {
  private final Table table;
  private final BlockCache cache;

  /// The numbers of the new table's blocks that [#prepare] chose to cache, but had no room for.
  private final BitSet wanted = new BitSet();

  public CacheWarmer(Table table, BlockCache cache) {
    this.table = table;
    this.cache = cache;
    table.retain();
  }

  public Table table() {
    return table;
  }

  /// Finds the new table's blocks whose first key lies in a cached block of the old tables
  /// `before`. It caches them while there is room, and leaves the rest to [#finish].
  public void prepare(List<Table> before) throws IOException {
    var opened = table.opened();
    for (int number = 0; number < opened.index().pages(); number++) {
      var page = opened.index().page(number, CachePolicy.ONCE);
      for (int slot = 0; slot < page.count(); slot++) {
        byte[] key = page.key(slot);
        if (before.stream().anyMatch(other -> other.isCached(key))) {
          want(opened, number * IndexPage.BLOCKS + slot);
        }
      }
    }
  }

  private void want(OpenTable opened, int block) throws IOException {
    if (cache.hasRoom()) {
      var _ = opened.block(block, CachePolicy.AHEAD);
    } else {
      wanted.set(block);
    }
  }

  /// Loads the blocks that [#prepare] had no room for, after the old tables have been replaced.
  public void finish() throws IOException {
    var opened = table.opened();
    for (int block = wanted.nextSetBit(0); block >= 0; block = wanted.nextSetBit(block + 1)) {
      var _ = opened.block(block, CachePolicy.AHEAD);
    }
  }

  @Override
  public void close() {
    table.release();
  }
}
