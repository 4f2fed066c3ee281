package io.ringhold.storage.sstable;

import java.io.IOException;

/// The [FuseFilter] of a table, read through the cache a page at a time.
final class PagedFilter extends CacheSlots<byte[]> {
  private static final int PAGE_BITS = 12;
  private static final int PAGE_BYTES = 1 << PAGE_BITS;

  enum Answer {
    NO,
    MAYBE,
    NOT_CACHED
  }

  private final FuseFilter.Shape shape;
  private final Pages pages;

  /// Of the part at `at`, whose checked bytes are those before `end`. It keeps none of them.
  PagedFilter(Part parts, long at, byte[] bytes, int end, BlockCache cache) {
    super(cache, parts.id(), at, count(end));
    shape = FuseFilter.Shape.read(bytes, end);
    pages =
        new Pages(
            parts, at, bytes, count(end), page -> FuseFilter.HEADER_BYTES + page * PAGE_BYTES, end);
  }

  private static int count(int end) {
    return Math.ceilDiv(end - FuseFilter.HEADER_BYTES, PAGE_BYTES);
  }

  /// @param hash of a key, any 64 bits that are well mixed
  Answer askCache(long hash) {
    long mixed = shape.mixed(hash);
    int first = cachedAt(shape.place(mixed, 0));
    int second = cachedAt(shape.place(mixed, 1));
    int third = cachedAt(shape.place(mixed, 2));
    if ((first | second | third) < 0) {
      return Answer.NOT_CACHED;
    }
    return matches(mixed, first ^ second ^ third) ? Answer.MAYBE : Answer.NO;
  }

  /// Reads the pages that [#askCache] has missed.
  boolean mayContain(long hash) throws IOException {
    long mixed = shape.mixed(hash);
    return matches(
        mixed, at(shape.place(mixed, 0)) ^ at(shape.place(mixed, 1)) ^ at(shape.place(mixed, 2)));
  }

  private static boolean matches(long mixed, int combined) {
    return (byte) combined == (byte) FuseFilter.fingerprint(mixed);
  }

  /// The fingerprint at a place, or -1.
  private int cachedAt(int place) {
    byte[] page = get(place >>> PAGE_BITS, Reading.ASKED);
    return page == null ? -1 : page[place & (PAGE_BYTES - 1)] & 0xff;
  }

  private byte at(int place) throws IOException {
    int number = place >>> PAGE_BITS;
    byte[] page = peek(number);
    if (page == null) {
      page = pages.read(number);
      put(number, page, Reading.ASKED);
    }
    return page[place & (PAGE_BYTES - 1)];
  }

  @Override
  int bytesOf(byte[] page) {
    return page.length;
  }
}
