package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.Span;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Iterates over the entries of one SSTable, a block at a time.
final class TableCursor extends EntryCursor {
  private final OpenTable table;
  private final CachePolicy policy;
  private final Span span;
  private final KeyBuffer keys = new KeyBuffer();
  private IndexPage page;
  private int number;
  private @Nullable Block block;

  /// Reads the blocks after the first. It is created late, as most cursors need only one block.
  private @Nullable PartReader reader;

  /// The index within the current block of the entry to return next.
  private int index;

  TableCursor(OpenTable table, CachePolicy policy, Span span) throws IOException {
    this.table = table;
    this.policy = policy;
    this.span = span;
    byte[] start = span.ascending() ? span.from() : span.to();
    var pages = table.index();
    page = pages.page(start == null ? pages.pages() - 1 : pages.pageOf(start), policy);
    int slot = start == null ? page.count() - 1 : page.floor(start);
    number = page.number() * IndexPage.BLOCKS + slot;
    block = table.block(page, slot, policy);
    int before = start == null ? block.count() : block.lowerBound(start);
    index = span.ascending() ? before : before - 1;
  }

  @Override
  public boolean next() throws IOException {
    return span.ascending() ? ascend() : descend();
  }

  @Override
  public int prefixLength() {
    return block == null ? 0 : block.prefixLength();
  }

  private boolean ascend() throws IOException {
    while (block != null && index == block.count()) {
      number++;
      index = 0;
      block = number < table.index().blocks() ? readBlock() : null;
    }
    if (block == null) {
      return false;
    }
    block.read(index++, keys, this);
    return span.to() == null || compareKey(span.to()) < 0 || end();
  }

  private boolean descend() throws IOException {
    while (block != null && index < 0) {
      number--;
      block = number >= 0 ? readBlock() : null;
      index = block == null ? 0 : block.count() - 1;
    }
    if (block == null) {
      return false;
    }
    block.read(index--, keys, this);
    return compareKey(span.from()) >= 0 || end();
  }

  private Block readBlock() throws IOException {
    if (page.number() != number / IndexPage.BLOCKS) {
      page = table.index().page(number / IndexPage.BLOCKS, policy);
    }
    if (reader == null) {
      reader = table.readerFor(policy);
    }
    return table.block(page, number % IndexPage.BLOCKS, policy, reader);
  }

  private boolean end() {
    block = null;
    return false;
  }
}
