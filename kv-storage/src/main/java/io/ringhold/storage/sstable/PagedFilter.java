package io.ringhold.storage.sstable;

import java.io.IOException;

/// The [FuseFilter] of a table, read through the cache a page at a time.
final class PagedFilter {
  private static final int PAGE_BITS = 12;
  private static final int PAGE_BYTES = 1 << PAGE_BITS;

  private final FuseFilter.Shape shape;
  private final Pages pages;
  private final CacheSlots<byte[]> cached;

  /// Of the part at `at`, whose checked bytes are those before `end`. It keeps none of them.
  PagedFilter(Part parts, long at, byte[] bytes, int end, BlockCache cache) {
    shape = FuseFilter.Shape.read(bytes, end);
    int count = Math.ceilDiv(end - FuseFilter.HEADER_BYTES, PAGE_BYTES);
    pages =
        new Pages(parts, at, bytes, count, page -> FuseFilter.HEADER_BYTES + page * PAGE_BYTES, end);
    cached = new CacheSlots<>(cache, parts.id(), at, count);
  }

  /// @param hash of a key, any 64 bits that are well mixed
  boolean mayContain(long hash) throws IOException {
    long mixed = shape.mixed(hash);
    int combined = at(shape.place(mixed, 0)) ^ at(shape.place(mixed, 1)) ^ at(shape.place(mixed, 2));
    return (byte) combined == (byte) FuseFilter.fingerprint(mixed);
  }

  private byte at(int place) throws IOException {
    int number = place >>> PAGE_BITS;
    byte[] page = cached.get(number, Reading.ASKED);
    return (page == null ? load(number) : page)[place & (PAGE_BYTES - 1)];
  }

  private byte[] load(int number) throws IOException {
    byte[] page = pages.read(number);
    cached.put(number, page, page.length, Reading.ASKED);
    return page;
  }

  /// See [CacheSlots#clear].
  long clear() {
    return cached.clear();
  }
}
