package io.ringhold.ring;

import java.util.Arrays;

/// The hash of a key, of which only the `{tag}` counts if it has one.
///
/// The rule is Redis Cluster's: the bytes between the first `{` and the next `}` behind it, if
/// there is at least one. Keys with the same tag lie in the same shard, so a batch over them is
/// atomic.
public final class KeyHash {
  private KeyHash() {}

  public static long of(byte[] key) {
    int open = indexOf(key, '{', 0);
    int close = endOfTag(key, open);
    return close < 0 ? Murmur3.hash64(key, 0, key.length) : Murmur3.hash64(key, open + 1, close);
  }

  /// Whether all keys of a range share a prefix that has a whole `{tag}`.
  ///
  /// @param end the exclusive end of the range; empty if it has no end
  public static boolean shareTag(byte[] start, byte[] end) {
    int close = endOfTag(start, indexOf(start, '{', 0));
    if (close < 0 || end.length == 0) {
      return false;
    }
    byte[] behindTag = Arrays.copyOf(start, close + 1);
    behindTag[close]++;
    return Arrays.compareUnsigned(end, behindTag) <= 0;
  }

  private static int endOfTag(byte[] key, int open) {
    int close = open < 0 ? -1 : indexOf(key, '}', open + 1);
    return close > open + 1 ? close : -1;
  }

  private static int indexOf(byte[] key, char wanted, int from) {
    for (int at = from; at < key.length; at++) {
      if (key[at] == wanted) {
        return at;
      }
    }
    return -1;
  }
}
