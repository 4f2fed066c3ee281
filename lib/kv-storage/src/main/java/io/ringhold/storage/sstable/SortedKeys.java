package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.io.ByteWriter;
import java.util.Arrays;
import java.util.List;

/// Ascending keys, searched by the eight bytes behind what all of them share. So keys with long
/// prefixes are told apart by numbers that lie side by side, and a search touches few cache lines.
sealed class SortedKeys permits IndexPage {
  /// How many longs fit a processor cache line. A search compares one long, 8 key bytes, per key.
  private static final int LINE = 8;

  private static final int FEW = 8 * LINE;

  private final int prefixLength;
  private final byte[] suffixes;
  private final int[] starts;

  /// The longest prefix that all keys share, which may be longer than the constructor's `prefix`.
  private final byte[] shared;

  /// The first eight bytes of [#shared] as a number, so that a short prefix needs no array read.
  private final long sharedHead;

  private final int sharedLength;

  private final long[] heads;

  /// @param suffixes the bytes of each key after the prefix, concatenated
  /// @param starts where each suffix begins, and where the last one ends
  SortedKeys(byte[] prefix, byte[] suffixes, int[] starts) {
    prefixLength = prefix.length;
    this.suffixes = suffixes;
    this.starts = starts;
    int count = starts.length - 1;
    int differ =
        Arrays.mismatch(suffixes, 0, starts[1], suffixes, starts[count - 1], starts[count]);
    int common = differ < 0 ? starts[1] : differ;
    shared = Arrays.copyOf(prefix, prefixLength + common);
    System.arraycopy(suffixes, 0, shared, prefixLength, common);
    sharedLength = shared.length;
    sharedHead = Keys.head(shared, 0, sharedLength);
    heads = new long[count];
    for (int i = 0; i < count; i++) {
      heads[i] = Keys.head(suffixes, starts[i] + common, starts[i + 1]);
    }
  }

  static SortedKeys of(byte[] prefix, List<byte[]> keys) {
    var suffixes = new ByteWriter();
    var starts = new int[keys.size() + 1];
    for (int i = 0; i < keys.size(); i++) {
      suffixes.bytes(keys.get(i), prefix.length, keys.get(i).length - prefix.length);
      starts[i + 1] = suffixes.length();
    }
    return new SortedKeys(prefix, suffixes.toArray(), starts);
  }

  int count() {
    return heads.length;
  }

  int bytes() {
    return shared.length + suffixes.length + count() * (Long.BYTES + Integer.BYTES);
  }

  byte[] key(int index) {
    int length = starts[index + 1] - starts[index];
    byte[] key = Arrays.copyOf(shared, prefixLength + length);
    System.arraycopy(suffixes, starts[index], key, prefixLength, length);
    return key;
  }

  /// Returns the index of the last key that is at most `key`, or 0 if all keys are greater.
  int floor(byte[] key) {
    int byShared = compareShared(key);
    if (byShared != 0) {
      return byShared < 0 ? heads.length - 1 : 0;
    }
    long head = Keys.head(key, sharedLength, key.length);
    int low = 1;
    if (heads.length <= FEW) {
      // Counting has no branch to mispredict, and the processor fetches the lines side by side.
      int line = LINE * countBefore(head, LINE, heads.length, LINE);
      low += line + countBefore(head, line + 1, Math.min(line + LINE, heads.length), 1);
      if (low == heads.length || heads[low] != head) {
        return low - 1;
      }
    }
    return search(key, head, low);
  }

  private int countBefore(long head, int from, int end, int step) {
    int count = 0;
    for (int i = from; i < end; i += step) {
      count += Long.compareUnsigned(heads[i], head) >>> 31;
    }
    return count;
  }

  private int search(byte[] key, long head, int from) {
    int low = from;
    int high = heads.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order = Long.compareUnsigned(heads[middle], head);
      if (order == 0) {
        order =
            Arrays.compareUnsigned(
                suffixes, starts[middle], starts[middle + 1], key, prefixLength, key.length);
      }
      if (order <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /// Compares the shared prefix with the start of `key`, and returns 0 if the key begins with it.
  private int compareShared(byte[] key) {
    int length = sharedLength;
    if (length < Long.BYTES && length <= key.length) {
      long mask = ~(-1L >>> (Byte.SIZE * length));
      return Long.compareUnsigned(sharedHead, Keys.head(key, 0, key.length) & mask);
    }
    return Arrays.compareUnsigned(shared, 0, length, key, 0, Math.min(length, key.length));
  }
}
