package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.io.LittleEndian;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// The index of a table, read through the cache a page at a time. Only the first key of each page
/// stays in memory.
///
/// In the file the index is one [Block], so a page is two pieces of it: heads and rows.
final class BlockIndex extends CacheSlots<IndexPage> {
  private static final int PLACE_BYTES = Long.BYTES + Integer.BYTES;

  private final TableId table;
  private final BlockCache cache;
  private final int blocks;
  private final byte[] prefix;
  private final SortedKeys pageKeys;
  private final PageReader heads;
  private final PageReader rows;

  /// Builds the index from the verified bytes before `end`, without keeping a reference to them.
  ///
  /// @throws IllegalArgumentException or [IndexOutOfBoundsException] if they are not a valid index
  BlockIndex(PartReader parts, Footer footer, byte[] bytes, int end, BlockCache cache) {
    super(cache, parts.id(), footer.indexAt(), Math.ceilDiv(Block.count(bytes), IndexPage.BLOCKS));
    var whole = new Block(bytes, end);
    checkPlaces(whole, footer.dataBytes(), _ -> {});
    this.cache = cache;
    table = parts.id();
    blocks = whole.count();
    prefix = whole.prefix();
    int pages = Math.ceilDiv(blocks, IndexPage.BLOCKS);
    pageKeys =
        SortedKeys.of(
            prefix,
            IntStream.range(0, pages).mapToObj(i -> whole.key(i * IndexPage.BLOCKS)).toList());
    long at = footer.indexAt();
    int headsEnd = whole.headAt(blocks);
    heads =
        new PageReader(parts, at, bytes, pages, i -> whole.headAt(i * IndexPage.BLOCKS), headsEnd);
    rows = new PageReader(parts, at, bytes, pages, i -> whole.row(i * IndexPage.BLOCKS), end);
  }

  /// Checks that the indexed blocks cover the file's data section in order and without gaps, and
  /// passes the offset at which each ends to `ends`.
  static void checkPlaces(Block whole, long dataBytes, LongConsumer ends) {
    var place = new Entry();
    var noKey = new byte[0];
    long at = 0;
    for (int i = 0; i < whole.count(); i++) {
      whole.read(i, noKey, place);
      byte[] bytes = place.valueBytes();
      boolean known =
          place.storedLength() == PLACE_BYTES
              && LittleEndian.getLong(bytes, place.storedAt()) == at;
      int length = known ? LittleEndian.getInt(bytes, place.storedAt() + Long.BYTES) : -1;
      if (length < 0) {
        throw new IllegalArgumentException("the place of block " + i);
      }
      at += length;
      ends.accept(at);
    }
    if (at != dataBytes) {
      throw new IllegalArgumentException("blocks end at " + at);
    }
  }

  long heapBytes() {
    return slotBytes() + prefix.length + pageKeys.bytes() + heads.heapBytes() + rows.heapBytes();
  }

  int blocks() {
    return blocks;
  }

  int pages() {
    return pageKeys.count();
  }

  /// Returns the number of the index page for the block that would hold the key.
  int pageOf(byte[] key) {
    return pageKeys.floor(key);
  }

  IndexPage page(int number, CachePolicy policy) throws IOException {
    var page = get(number, policy);
    if (page == null) {
      page = decode(number, heads.read(number), rows.read(number));
      put(number, page, policy);
      // If another thread has cached the page first, blocks can be found again only through that.
      page = Objects.requireNonNullElse(peek(number), page);
    }
    return page;
  }

  @Override
  int bytesOf(IndexPage page) {
    return page.bytes();
  }

  /// Decodes an index page without validation, because the whole index was validated at opening.
  private IndexPage decode(int number, byte[] headBytes, byte[] rowBytes) {
    int count = headBytes.length / Long.BYTES;
    // The suffixes fit, because each row is longer than its head and tail together.
    var suffixes = new byte[rowBytes.length];
    var starts = new int[count + 1];
    var offsets = new long[count + 1];
    int row = 0;
    for (int i = 0; i < count; i++) {
      long suffix = Block.varint(rowBytes, row + Long.BYTES);
      int tailAt = Block.next(Block.varint(rowBytes, Block.next(suffix)));
      int tailLength = Math.max(0, (int) suffix - Long.BYTES);
      Keys.putHead(suffixes, starts[i], LittleEndian.getLong(headBytes, i * Long.BYTES));
      System.arraycopy(rowBytes, tailAt, suffixes, starts[i] + Long.BYTES, tailLength);
      starts[i + 1] = starts[i] + (int) suffix;
      offsets[i] = LittleEndian.getLong(rowBytes, tailAt + tailLength);
      row = tailAt + tailLength + PLACE_BYTES;
    }
    offsets[count] = offsets[count - 1] + LittleEndian.getInt(rowBytes, row - Integer.BYTES);
    byte[] used = Arrays.copyOf(suffixes, starts[count]);
    return new IndexPage(number, prefix, used, starts, offsets, cache, table);
  }

  /// Removes the index pages and their data blocks from the cache, and returns their total bytes.
  @Override
  long clear() {
    long bytes = 0;
    for (int number = 0; number < pages(); number++) {
      var page = peek(number);
      bytes += page == null ? 0 : page.blocks.clear();
    }
    return bytes + super.clear();
  }
}
