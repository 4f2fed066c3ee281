package io.ringhold.storage.sstable;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// Holds the [BlockCache] entries of neighbouring blocks or pages in an array, by their number, so
/// that a lookup is one array read.
///
/// Each object on the way of a get costs it a miss in the processor's cache. So owners extend this,
/// and the slots hold the values themselves.
abstract class CacheSlots<T> {
  private static final VarHandle SLOT = MethodHandles.arrayElementVarHandle(Object[].class);
  private static final int USES_MAX = 3;

  /// What a value costs beside its bytes.
  private static final int OVERHEAD_BYTES = 120;

  private final BlockCache cache;
  private final long identity;
  private final @Nullable Object[] slots;

  /// Counts the readers of each, up to [#USES_MAX], roughly.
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

  /// @param at where the first of them begins in the table's file
  CacheSlots(BlockCache cache, TableId table, long at, int count) {
    this.cache = cache;
    identity = (table.high() ^ table.low()) + at;
    slots = new Object[count];
    uses = new byte[count];
  }

  abstract int bytesOf(T value);

  @SuppressWarnings("unchecked") // only put fills the slots
  final @Nullable T get(int number, CachePolicy policy) {
    Object found = SLOT.getAcquire(slots, number);
    if (found != null && policy == CachePolicy.ASKED) {
      used(number);
    }
    return (T) found;
  }

  final void used(int number) {
    // Read before written: the line is shared by all readers.
    if (uses[number] < USES_MAX) {
      uses[number] = afterUse(uses[number]);
    }
  }

  /// One use of a page counts as many. A page that is missed costs reads besides that of the block,
  /// and takes little room.
  byte afterUse(byte before) {
    return USES_MAX;
  }

  /// Without being counted as a reader.
  @Nullable T peek(int number) {
    return get(number, CachePolicy.ONCE);
  }

  void put(int number, T value, CachePolicy policy) {
    var cached = new Cached(this, number, (long) bytesOf(value) + OVERHEAD_BYTES);
    if (policy != CachePolicy.ONCE
        && cache.wants(cached)
        && SLOT.compareAndSet(slots, number, (Object) null, value)) {
      if (policy == CachePolicy.AHEAD) {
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
    for (int number = 0; number < slots.length; number++) {
      var value = peek(number);
      bytes += value == null ? 0 : (long) bytesOf(value) + OVERHEAD_BYTES;
      SLOT.setRelease(slots, number, (Object) null);
    }
    return bytes;
  }
}
