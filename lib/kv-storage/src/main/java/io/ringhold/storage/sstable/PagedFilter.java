package io.ringhold.storage.sstable;

import java.io.IOException;

/// The [FuseFilter] of a table, read through the cache a page at a time.
final class PagedFilter extends CacheSlots<byte[]> {
  private static final int PAGE_BITS = 12;
  private static final int PAGE_BYTES = 1 << PAGE_BITS;
  private static final int IN_PAGE = PAGE_BYTES - 1;

  enum Answer {
    NO,
    MAYBE,
    NOT_CACHED
  }

  private final FuseFilter.Shape shape;
  private final PageReader pages;

  /// Indexes the pages of the filter at file offset `at`, whose verified bytes end at `end`. It
  /// does not keep the bytes: pages are read again on demand.
  PagedFilter(PartReader parts, long at, byte[] bytes, int end, BlockCache cache) {
    super(cache, parts.id(), at, count(end));
    shape = FuseFilter.Shape.read(bytes, end);
    pages =
        new PageReader(
            parts, at, bytes, count(end), page -> FuseFilter.HEADER_BYTES + page * PAGE_BYTES, end);
  }

  private static int count(int end) {
    return Math.ceilDiv(end - FuseFilter.HEADER_BYTES, PAGE_BYTES);
  }

  /// Returns the memory that the filter takes outside of the block cache.
  long heapBytes() {
    return slotBytes() + pages.heapBytes();
  }

  /// Tests the hash of a key against the filter without I/O, using only the cached pages.
  Answer askCache(long hash) {
    long mixed = shape.mixed(hash);
    int first = shape.place(mixed, 0);
    int second = shape.place(mixed, 1);
    int third = shape.place(mixed, 2);
    byte[] firstPage = peek(first >>> PAGE_BITS);
    byte[] secondPage = peek(second >>> PAGE_BITS);
    byte[] thirdPage = peek(third >>> PAGE_BITS);
    if (firstPage == null || secondPage == null || thirdPage == null) {
      return Answer.NOT_CACHED;
    }
    // Only the first or the third page is marked as used, which is quicker.
    used(((mixed & 1) == 0 ? first : third) >>> PAGE_BITS);
    int combined =
        firstPage[first & IN_PAGE] ^ secondPage[second & IN_PAGE] ^ thirdPage[third & IN_PAGE];
    return matches(mixed, combined) ? Answer.MAYBE : Answer.NO;
  }

  /// Whether the table may have the key with this hash. Reads the filter pages that are not cached.
  boolean mayContain(long hash) throws IOException {
    long mixed = shape.mixed(hash);
    return matches(
        mixed, at(shape.place(mixed, 0)) ^ at(shape.place(mixed, 1)) ^ at(shape.place(mixed, 2)));
  }

  private static boolean matches(long mixed, int combined) {
    return (byte) combined == (byte) FuseFilter.fingerprint(mixed);
  }

  private byte at(int place) throws IOException {
    int number = place >>> PAGE_BITS;
    byte[] page = peek(number);
    if (page == null) {
      page = pages.read(number);
      put(number, page, CachePolicy.ASKED);
    }
    return page[place & IN_PAGE];
  }

  @Override
  int bytesOf(byte[] page) {
    return page.length;
  }
}
