package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.io.LittleEndian;
import java.util.Arrays;

/// An SSTable block: sorted entries that are read, checked and cached together. Index blocks have
/// the same form, without tags.
///
/// ```
/// count u16 | prefix length u16 | flags u8 | prefix
/// tag u8 * count, filled up to a multiple of 8      flags & 1: high byte of each key's hash
/// head u64 * count                                  first 8 bytes of each key behind the prefix
/// offset * count                                    from the first row; u32 when flags & 2, else u16
/// row * count
/// row = sequence << 8 | kind, u64 | suffix length varint | value length varint | tail | value
/// ```
///
/// All keys share the prefix; the suffix is what is behind it, the tail what is behind the head. A
/// key is found by its tag and verified by head and tail, a place in the order by the heads.
final class Block {
  static final int HEADER_BYTES = 5;
  static final int TAGGED = 1;
  static final int WIDE = 2;
  private static final long LOW_BITS = 0x0101010101010101L;
  private static final long HIGH_BITS = 0x8080808080808080L;

  private final byte[] bytes;
  private final int count;
  private final int prefixLength;
  private final boolean wide;
  private final int tags;
  private final int heads;
  private final int offsets;
  private final int rows;

  /// Validates and wraps the block in the bytes before `end`.
  ///
  /// @throws IllegalArgumentException or [IndexOutOfBoundsException] if they are not a valid block
  Block(byte[] bytes, int end) {
    this.bytes = bytes;
    count = count(bytes);
    prefixLength = LittleEndian.getShort(bytes, 2);
    int flags = bytes[4];
    wide = (flags & WIDE) != 0;
    tags = HEADER_BYTES + prefixLength;
    heads = tags + ((flags & TAGGED) != 0 ? (count + 7 & -8) : 0);
    offsets = heads + Long.BYTES * count;
    rows = offsets + (wide ? Integer.BYTES : Short.BYTES) * count;
    new BlockCheck(this, bytes, end).run(rows);
  }

  static int count(byte[] bytes) {
    return LittleEndian.getShort(bytes, 0);
  }

  int count() {
    return count;
  }

  int bytes() {
    return bytes.length;
  }

  /// Returns whether the block has the key, and if so points `found` at its entry.
  boolean get(byte[] key, long hash, Entry found) {
    int index = find(key, hash);
    if (index >= 0) {
      read(index, key, found);
    }
    return index >= 0;
  }

  /// Returns the index of the entry with this key, or -1. `hash` is the [Keys#hash] of the key.
  int find(byte[] key, long hash) {
    if (comparePrefix(key) != 0) {
      return -1;
    }
    long head = headOf(key);
    long pattern = (hash >>> 56) * LOW_BITS;
    for (int at = 0; at < count; at += Long.BYTES) {
      long differences = LittleEndian.getLong(bytes, tags + at) ^ pattern;
      // Sets the top bit of each zero byte, and sometimes of a higher byte, so hits are verified.
      long candidates = differences - LOW_BITS & ~differences & HIGH_BITS;
      while (candidates != 0) {
        int index = at + (Long.numberOfTrailingZeros(candidates) >>> 3);
        if (index < count && head(index) == head && compareSuffix(index, key) == 0) {
          return index;
        }
        candidates &= candidates - 1;
      }
    }
    return -1;
  }

  /// Returns the number of entries whose keys are less than `key`.
  int lowerBound(byte[] key) {
    int byPrefix = comparePrefix(key);
    if (byPrefix != 0) {
      return byPrefix < 0 ? count : 0;
    }
    long head = headOf(key);
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = Long.compareUnsigned(head(middle), head);
      if (order == 0) {
        order = compareSuffix(middle, key);
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Returns 0 if `key` has the block's prefix, else below 0 if it sorts after the block, else > 0.
  private int comparePrefix(byte[] key) {
    int end = HEADER_BYTES + prefixLength;
    int differ =
        Arrays.mismatch(bytes, HEADER_BYTES, end, key, 0, Math.min(prefixLength, key.length));
    if (differ < 0) {
      return 0;
    }
    return differ == key.length
        ? 1
        : Byte.compareUnsigned(bytes[HEADER_BYTES + differ], key[differ]);
  }

  /// Compares an entry's key with `key`, given that the prefix and the next eight bytes match.
  private int compareSuffix(int index, byte[] key) {
    long suffix = varint(row(index) + Long.BYTES);
    int length = (int) suffix;
    int keyLength = key.length - prefixLength;
    if (length < Long.BYTES || keyLength < Long.BYTES) {
      // The heads match only with zero padding, so the shorter key is a prefix of the longer.
      return Integer.compare(length, keyLength);
    }
    int tail = next(varint(next(suffix)));
    return Arrays.compareUnsigned(
        bytes, tail, tail + length - Long.BYTES, key, prefixLength + Long.BYTES, key.length);
  }

  /// Points `into` at entry `index`, using the caller's `key` instead of decoding the stored one.
  void read(int index, byte[] key, Entry into) {
    int row = row(index);
    long suffix = varint(row + Long.BYTES);
    long value = varint(next(suffix));
    int valueAt = next(value) + Math.max(0, (int) suffix - Long.BYTES);
    into.at(tag(row), key, 0, key.length, bytes, valueAt, (int) value);
  }

  /// Points `into` at entry `index`, whose prefix-compressed key is reassembled in `buffer`.
  void read(int index, KeyBuffer buffer, Entry into) {
    int row = row(index);
    long suffix = varint(row + Long.BYTES);
    long value = varint(next(suffix));
    int tailAt = next(value);
    int tailLength = Math.max(0, (int) suffix - Long.BYTES);
    buffer.turn(this, prefixLength + Long.BYTES + tailLength);
    byte[] key = buffer.bytes();
    int headAt = buffer.at() + prefixLength;
    Keys.putHead(key, headAt, head(index));
    System.arraycopy(bytes, tailAt, key, headAt + Long.BYTES, tailLength);
    into.at(
        tag(row),
        key,
        buffer.at(),
        prefixLength + (int) suffix,
        bytes,
        tailAt + tailLength,
        (int) value);
  }

  void copyPrefix(byte[] to, int at) {
    System.arraycopy(bytes, HEADER_BYTES, to, at, prefixLength);
  }

  byte[] prefix() {
    return Arrays.copyOfRange(bytes, HEADER_BYTES, tags);
  }

  int prefixLength() {
    return prefixLength;
  }

  byte[] key(int index) {
    var entry = new Entry();
    read(index, new KeyBuffer(), entry);
    return entry.copyOfKey();
  }

  /// Returns the sequence and kind (put or delete), in one number, of the entry at offset `row`.
  long tag(int row) {
    return LittleEndian.getLong(bytes, row);
  }

  private long headOf(byte[] key) {
    return Keys.head(key, prefixLength, key.length);
  }

  long head(int index) {
    return LittleEndian.getLong(bytes, headAt(index));
  }

  int headAt(int index) {
    return heads + Long.BYTES * index;
  }

  int row(int index) {
    return rows
        + (wide
            ? LittleEndian.getInt(bytes, offsets + Integer.BYTES * index)
            : LittleEndian.getShort(bytes, offsets + Short.BYTES * index));
  }

  /// Decodes a varint. The result has the value in its low 32 bits and the next offset in the high.
  long varint(int at) {
    return varint(bytes, at);
  }

  static long varint(byte[] bytes, int at) {
    int first = bytes[at];
    return first >= 0 ? (long) (at + 1) << 32 | first : longVarint(bytes, at);
  }

  private static long longVarint(byte[] bytes, int from) {
    int value = 0;
    int at = from;
    int shift = 0;
    int part;
    do {
      part = bytes[at++];
      value |= (part & 0x7f) << shift;
      shift += 7;
    } while (part < 0);
    return (long) at << 32 | value;
  }

  static int next(long varint) {
    return (int) (varint >>> 32);
  }
}
