package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.ByteReader;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.ReadAhead;
import io.ringhold.storage.io.ReadFile;
import io.ringhold.storage.io.ReadMode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Reads keys and blocks from an open SSTable file. Opening checks its filter and index as a whole;
/// from then on they are read in pages, through the cache.
final class OpenTable implements Closeable {
  /// Once this many gets in a row that missed the cache have found their key, such gets skip the
  /// table's filter and read the data block at once. The filter saves reads only for absent keys.
  private static final int FOUND_IN_A_ROW_MAX = 4;

  /// The estimated memory of the objects of an open table, and of its entries in the table cache.
  private static final int OVERHEAD_BYTES = 800;

  private final PartReader parts;
  private final TableInfo info;
  private final @Nullable PagedFilter filter;
  private final BlockIndex index;
  private final BlockCache cache;

  /// How many gets in a row found their key, of those for which neither the filter nor the key was
  /// cached. It only decides whether the filter is read first, so lost updates are harmless.
  private int foundInARow;

  private OpenTable(
      PartReader parts,
      TableInfo info,
      @Nullable PagedFilter filter,
      BlockIndex index,
      BlockCache cache) {
    this.parts = parts;
    this.info = info;
    this.filter = filter;
    this.index = index;
    this.cache = cache;
  }

  /// Opens a table, and checks that its size, id and properties match the manifest's `info`.
  static OpenTable open(FileSystem files, Path path, TableInfo info, BlockCache cache)
      throws IOException {
    var file = files.open(path);
    try {
      return read(path, file, info, cache);
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /// Reads a table's metadata from the file itself, without a manifest. Its number is given as 0.
  static TableInfo describe(FileSystem files, Path path) throws IOException {
    try (var file = files.open(path)) {
      var footer = footer(path, file);
      var properties = properties(new PartReader(path, file, footer.id()), footer);
      return new TableInfo(0, footer.id(), file.size(), properties);
    }
  }

  static Footer footer(Path path, ReadFile file) throws IOException {
    long size = file.size();
    if (size < Footer.BYTES) {
      throw new CorruptFileException(path, 0, "no table: it has " + size + " bytes");
    }
    return footer(path, file, size - Footer.BYTES);
  }

  private static Footer footer(Path path, ReadFile file, long at) throws IOException {
    return Footer.read(path, PartReader.readWhole(path, file, at, Footer.BYTES), at);
  }

  private static TableProperties properties(PartReader parts, Footer footer) throws IOException {
    return parts.read(
        footer.propertiesAt(),
        footer.propertiesBytes(),
        (bytes, end) -> {
          var in = new ByteReader(Arrays.copyOf(bytes, end));
          var properties = TableProperties.read(in);
          in.end();
          return properties;
        });
  }

  /// Opens and checks a table like [#open], from an open file that it does not close on failure.
  static OpenTable read(Path path, ReadFile file, TableInfo info, BlockCache cache)
      throws IOException {
    long size = file.size();
    if (size != info.bytes() || size < Footer.BYTES) {
      throw new CorruptFileException(
          path, size, "the file has " + size + " bytes, the manifest says " + info.bytes());
    }
    long footerAt = size - Footer.BYTES;
    var footer = footer(path, file, footerAt);
    if (!footer.id().equals(info.id())) {
      throw new CorruptFileException(path, footerAt, "another table: " + footer.id());
    }
    var parts = new PartReader(path, file, footer.id());
    if (!properties(parts, footer).equals(info.properties())) {
      throw new CorruptFileException(path, footer.propertiesAt(), "not what the manifest says");
    }
    int filterBytes = (int) footer.filterBytes();
    var filter =
        filterBytes == 0
            ? null
            : parts.readRaw(
                footer.filterAt(),
                filterBytes,
                (bytes, end) -> new PagedFilter(parts, footer.filterAt(), bytes, end, cache));
    var index =
        parts.readRaw(
            footer.indexAt(),
            footer.indexBytes(),
            (bytes, end) -> new BlockIndex(parts, footer, bytes, end, cache));
    return new OpenTable(parts, info, filter, index, cache);
  }

  PagedFilter.Answer askCache(long hash) {
    return filter == null ? PagedFilter.Answer.MAYBE : filter.askCache(hash);
  }

  /// Points `found` at the key's entry, and returns whether there is one. `answer` is what the
  /// cached pages of the table's filter said about the key's hash.
  boolean get(byte[] key, long hash, PagedFilter.Answer answer, Entry found) throws IOException {
    int number = index.pageOf(key);
    if (filter == null || answer != PagedFilter.Answer.NOT_CACHED) {
      return getFromBlock(number, key, hash, found);
    }
    // Try the cached block first, or a hot key would also need three pages of the filter.
    if (getIfCached(number, key, hash, found)) {
      return true;
    }
    // The filter saves reads only if the key is absent, which in the last level it seldom is.
    boolean isFound =
        (foundInARow == FOUND_IN_A_ROW_MAX || filter.mayContain(hash))
            && getFromBlock(number, key, hash, found);
    foundInARow = isFound ? Math.min(foundInARow + 1, FOUND_IN_A_ROW_MAX) : 0;
    return isFound;
  }

  private boolean getFromBlock(int number, byte[] key, long hash, Entry found) throws IOException {
    var page = index.page(number, CachePolicy.ASKED);
    return block(page, page.floor(key), CachePolicy.ASKED).get(key, hash, found);
  }

  private boolean getIfCached(int number, byte[] key, long hash, Entry found) {
    var page = index.peek(number);
    if (page == null) {
      return false;
    }
    int slot = page.floor(key);
    var block = page.blocks.peek(slot);
    if (block == null || !block.get(key, hash, found)) {
      return false;
    }
    index.used(number);
    page.blocks.used(slot);
    cache.hit();
    return true;
  }

  BlockIndex index() {
    return index;
  }

  Block block(int number, CachePolicy policy) throws IOException {
    return block(index.page(number / IndexPage.BLOCKS, policy), number % IndexPage.BLOCKS, policy);
  }

  /// Returns a reader for the blocks of one cursor. It reads ahead for an ascending scan, and for
  /// any pass on a virtual thread, which may have to hand each read to another thread.
  PartReader readerFor(CachePolicy policy) {
    return policy == CachePolicy.ASKED || Thread.currentThread().isVirtual()
        ? new PartReader(parts.path(), new ReadAhead(parts.file(), info.bytes()), parts.id())
        : parts;
  }

  Block block(IndexPage page, int slot, CachePolicy policy) throws IOException {
    return block(page, slot, policy, parts);
  }

  Block block(IndexPage page, int slot, CachePolicy policy, PartReader reader) throws IOException {
    var block = page.blocks.get(slot, policy);
    if (block == null) {
      return load(page, slot, policy, reader);
    }
    if (policy == CachePolicy.ASKED) {
      cache.hit();
    }
    return block;
  }

  boolean isCached(byte[] key) {
    var page = index.peek(index.pageOf(key));
    return page != null && page.blocks.peek(page.floor(key)) != null;
  }

  private Block load(IndexPage page, int slot, CachePolicy policy, PartReader reader)
      throws IOException {
    var block = reader.read(page.offset(slot), page.length(slot), Block::new);
    if (policy == CachePolicy.ASKED) {
      cache.missed();
    }
    if (!isAt(page, slot, block.key(0)) || !isAt(page, slot, block.key(block.count() - 1))) {
      throw new CorruptFileException(parts.path(), page.offset(slot), "keys of another block");
    }
    boolean isClientGet = policy == CachePolicy.ASKED && ReadMode.REFUSABLE_GET.isCurrent();
    page.blocks.put(slot, block, isClientGet ? CachePolicy.SECOND_MISS : policy);
    return block;
  }

  /// Whether the index maps the key to the block at `slot` of `page`. It detects misplaced blocks.
  private boolean isAt(IndexPage page, int slot, byte[] key) {
    return info.covers(key) && index.pageOf(key) == page.number() && page.floor(key) == slot;
  }

  /// Returns the estimated memory that the open table takes outside of the block cache.
  long heapBytes() {
    return OVERHEAD_BYTES + index.heapBytes() + (filter == null ? 0 : filter.heapBytes());
  }

  void leaveBlockCache() {
    cache.dropped(index.clear() + (filter == null ? 0 : filter.clear()));
  }

  @Override
  public void close() throws IOException {
    leaveBlockCache();
    parts.file().close();
  }
}
