package io.ringhold.storage.sstable;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// Those of some neighbouring blocks or pages that are in the cache, by their number: finding one
/// is reading one place of an array.
final class CacheSlots<T> {
  private final BlockCache cache;
  private final long identity;
  private final AtomicReferenceArray<@Nullable Cached<T>> slots;

  /// A block or page in the cache. It is replaced in its slot by null when it leaves.
  static final class Cached<T> {
    private static final int USES_MAX = 3;

    /// What it costs beside its bytes.
    private static final int OVERHEAD_BYTES = 120;

    private final CacheSlots<T> home;
    private final int number;
    private final T value;
    private final int bytes;

    /// Counts readers, up to [#USES_MAX], roughly.
    byte uses;

    Cached(CacheSlots<T> home, int number, T value, int bytes) {
      this.home = home;
      this.number = number;
      this.value = value;
      this.bytes = bytes;
    }

    long bytes() {
      return (long) bytes + OVERHEAD_BYTES;
    }

    boolean isThere() {
      return home.slots.get(number) == this;
    }

    void leave() {
      home.slots.compareAndSet(number, this, null);
    }

    long identity() {
      return home.identity + number;
    }
  }

  /// @param at where the first of them begins in the table's file
  CacheSlots(BlockCache cache, TableId table, long at, int count) {
    this.cache = cache;
    identity = (table.high() ^ table.low()) + at;
    slots = new AtomicReferenceArray<>(count);
  }

  @Nullable T get(int number, Reading reading) {
    var found = slots.get(number);
    if (found == null) {
      return null;
    }
    // Read before written: the line is shared by all readers.
    if (found.uses < Cached.USES_MAX && reading == Reading.ASKED) {
      found.uses++;
    }
    return found.value;
  }

  /// Without being counted as a reader.
  @Nullable T peek(int number) {
    return get(number, Reading.ONCE);
  }

  void put(int number, T value, int bytes, Reading reading) {
    var cached = new Cached<>(this, number, value, bytes);
    if (reading != Reading.ONCE
        && cache.wants(cached)
        && slots.compareAndSet(number, null, cached)) {
      if (reading == Reading.AHEAD) {
        cache.addUsed(cached);
      } else {
        cache.add(cached);
      }
    }
  }

  /// The table is closed.
  ///
  /// @return the bytes for [BlockCache#dropped]
  long clear() {
    long bytes = 0;
    for (int number = 0; number < slots.length(); number++) {
      var cached = slots.getAndSet(number, null);
      bytes += cached == null ? 0 : cached.bytes();
    }
    return bytes;
  }
}
