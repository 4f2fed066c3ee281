package io.ringhold.storage.sstable;

/// One page of an SSTable's index: the first keys, offsets and cache slots of up to 64 blocks. When
/// a page leaves the cache, nobody finds its blocks any more, and they follow it.
///
/// Extending [SortedKeys], instead of holding one, saves a get one miss in the processor's cache.
final class IndexPage extends SortedKeys {
  static final int BLOCKS = 64;

  /// The estimated memory of the object and array headers of one page.
  private static final int OVERHEAD_BYTES = 220;

  final CacheSlots<Block> blocks;
  private final int number;
  private final long[] offsets;

  /// @param suffixes the index key of each block without `prefix`, concatenated. An index key is
  ///   above all keys of earlier blocks, and at most the first key of its own
  /// @param offsets where each block begins in the file, and where the last one ends
  IndexPage(
      int number,
      byte[] prefix,
      byte[] suffixes,
      int[] starts,
      long[] offsets,
      BlockCache cache,
      TableId table) {
    super(prefix, suffixes, starts);
    this.number = number;
    this.offsets = offsets;
    blocks =
        new CacheSlots<>(cache, table, offsets[0], count()) {
          @Override
          int bytesOf(Block block) {
            return block.bytes();
          }

          @Override
          byte afterUse(byte before) {
            return (byte) (before + 1);
          }
        };
  }

  int number() {
    return number;
  }

  @Override
  int bytes() {
    return OVERHEAD_BYTES + super.bytes() + count() * (Long.BYTES + Integer.BYTES + 1);
  }

  long offset(int slot) {
    return offsets[slot];
  }

  int length(int slot) {
    return (int) (offsets[slot + 1] - offsets[slot]);
  }
}
