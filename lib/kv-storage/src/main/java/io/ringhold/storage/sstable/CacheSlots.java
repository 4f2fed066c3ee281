package io.ringhold.storage.sstable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// Holds the [BlockCache] entries of neighbouring blocks or pages in an array, by their number, so
/// that a lookup is one array read.
///
/// Each indirection costs a get a miss in the processor's cache. So owners extend this class, and
/// the slots hold the values themselves.
abstract class CacheSlots<T> {
  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Object[].class);
  private static final int USES_MAX = 3;

  /// The estimated memory that a cache entry takes in addition to its bytes.
  private static final int OVERHEAD_BYTES = 120;

  private final BlockCache cache;
  private final long identity;
  private final @Nullable Object[] slots;

  /// How often each cached block or page was read, roughly, up to [#USES_MAX]. It guides eviction.
  private final byte[] uses;

  /// A block or page in the cache. It is replaced in its slot by null when it leaves.
  static final class Cached {
    private final CacheSlots<?> home;
    private final int number;
    private final long bytes;

    Cached(CacheSlots<?> home, int number, long bytes) {
      this.home = home;
      this.number = number;
      this.bytes = bytes;
    }

    long bytes() {
      return bytes;
    }

    int uses() {
      return home.uses[number];
    }

    void uses(int count) {
      home.uses[number] = (byte) count;
    }

    boolean isThere() {
      return home.peek(number) != null;
    }

    void leave() {
      uses(0);
      SLOT.setRelease(home.slots, number, (Object) null);
    }

    long identity() {
      return home.identity + number;
    }
  }

  /// @param at the file offset of the first block or page that these slots cache
  CacheSlots(BlockCache cache, TableId table, long at, int count) {
    this.cache = cache;
    identity = (table.high() ^ table.low()) + at;
    slots = new Object[count];
    uses = new byte[count];
  }

  abstract int bytesOf(T value);

  final long slotBytes() {
    return slots.length * (Integer.BYTES + 1L);
  }

  @SuppressWarnings("unchecked") // only put fills the slots
  final @Nullable T get(int number, CachePolicy policy) {
    Object found = SLOT.getAcquire(slots, number);
    if (found != null && policy == CachePolicy.ASKED) {
      used(number);
    }
    return (T) found;
  }

  final void used(int number) {
    // Write only if the count changes, because all readers share this cache line.
    if (uses[number] < USES_MAX) {
      uses[number] = afterUse(uses[number]);
    }
  }

  /// Returns a cache entry's use count after one more read. An index or filter page gets the
  /// maximum at once, so it is evicted late: it is small, and a miss costs extra reads.
  byte afterUse(byte before) {
    return USES_MAX;
  }

  /// Returns the cached value of a slot, or null, without counting a use.
  @Nullable T peek(int number) {
    return get(number, CachePolicy.ONCE);
  }

  void put(int number, T value, CachePolicy policy) {
    var cached = new Cached(this, number, (long) bytesOf(value) + OVERHEAD_BYTES);
    if (policy != CachePolicy.ONCE
        && cache.wants(cached)
        && (policy != CachePolicy.SECOND_MISS || cache.admitOrRecordMiss(cached))
        && SLOT.compareAndSet(slots, number, (Object) null, value)) {
      if (policy == CachePolicy.AHEAD) {
        cache.addUsed(cached);
      } else {
        cache.add(cached);
      }
    }
  }

  /// Removes these blocks or pages from the cache when their table closes, and returns their size.
  long clear() {
    long bytes = 0;
    for (int number = 0; number < slots.length; number++) {
      var value = peek(number);
      bytes += value == null ? 0 : (long) bytesOf(value) + OVERHEAD_BYTES;
      SLOT.setRelease(slots, number, (Object) null);
    }
    return bytes;
  }
}
