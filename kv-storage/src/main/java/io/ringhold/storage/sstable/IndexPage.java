package io.ringhold.storage.sstable;

/// The first keys and the places of neighbouring blocks, and those of them that are in the cache.
/// When a page leaves the cache, nobody finds its blocks any more, and they follow it.
final class IndexPage extends CacheSlots<Block> {
  static final int BLOCKS = 64;

  /// The headers of its objects and arrays.
  private static final int OVERHEAD_BYTES = 220;

  private final int number;
  private final SortedKeys firstKeys;
  private final long[] offsets;

  /// @param offsets where each block begins in the file, and where the last one ends
  IndexPage(int number, SortedKeys firstKeys, long[] offsets, BlockCache cache, TableId table) {
    super(cache, table, offsets[0], firstKeys.count());
    this.number = number;
    this.firstKeys = firstKeys;
    this.offsets = offsets;
  }

  int number() {
    return number;
  }

  int count() {
    return firstKeys.count();
  }

  int bytes() {
    return OVERHEAD_BYTES + firstKeys.bytes() + count() * (Long.BYTES + Integer.BYTES + 1);
  }

  /// Which of its blocks has a key, or would have it.
  int slotOf(byte[] key) {
    return firstKeys.floor(key);
  }

  /// A key that no block before this one has.
  byte[] firstKey(int slot) {
    return firstKeys.key(slot);
  }

  long offset(int slot) {
    return offsets[slot];
  }

  int length(int slot) {
    return (int) (offsets[slot + 1] - offsets[slot]);
  }

  @Override
  int bytesOf(Block block) {
    return block.bytes();
  }
}
