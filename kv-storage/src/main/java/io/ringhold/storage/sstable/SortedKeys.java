package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.io.ByteWriter;
import java.util.Arrays;

/// Ascending keys, searched by the eight bytes behind what all of them share. So keys with long
/// prefixes are told apart by numbers that lie side by side, and a search touches few cache lines.
final class SortedKeys {
  /// Heads in a cache line.
  private static final int LINE = 8;

  private static final int FEW = 8 * LINE;

  private final int prefixLength;
  private final byte[] suffixes;
  private final int[] starts;

  /// The prefix, and what all suffixes begin with.
  private final byte[] shared;

  /// Often 0, and then a search need not fetch the array.
  private final int sharedLength;

  private final long[] heads;

  /// @param suffixes what each key has behind the prefix, one after the other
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
    heads = new long[count];
    for (int i = 0; i < count; i++) {
      heads[i] = Keys.head(suffixes, starts[i] + common, starts[i + 1]);
    }
  }

  /// Of every `step`th key of a block.
  static SortedKeys of(Block block, int step) {
    var suffixes = new ByteWriter();
    var starts = new int[Math.ceilDiv(block.count(), step) + 1];
    for (int i = 1; i < starts.length; i++) {
      byte[] key = block.key((i - 1) * step);
      suffixes.bytes(key, block.prefixLength(), key.length - block.prefixLength());
      starts[i] = suffixes.length();
    }
    return new SortedKeys(block.prefix(), suffixes.toArray(), starts);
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

  /// The last one that is not behind `key`; the first one when all are.
  int floor(byte[] key) {
    int length = sharedLength;
    int byShared =
        length == 0
            ? 0
            : Arrays.compareUnsigned(shared, 0, length, key, 0, Math.min(length, key.length));
    if (byShared != 0) {
      return byShared < 0 ? heads.length - 1 : 0;
    }
    long head = Keys.head(key, length, key.length);
    int low = 1;
    int high = heads.length;
    if (high <= FEW) {
      // The processor fetches these lines side by side, and those of a binary search one by one.
      int before = 0;
      int notBehind = 0;
      for (int i = LINE; i < heads.length; i += LINE) {
        int order = Long.compareUnsigned(heads[i], head);
        before += order >>> 31;
        notBehind += (order - 1) >>> 31;
      }
      low = before * LINE + 1;
      high = Math.min(high, (notBehind + 1) * LINE);
    }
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
}
