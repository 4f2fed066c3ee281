package io.ringhold.bench;

import java.util.List;

/// Hands the values that a store reads to the caller. Both reads are linearizable.
interface ValueStore extends Store {
  /// Returns the value of a key, and throws if there is none.
  byte[] value(byte[] key);

  /// Returns values in key order. They are fewer than the limit only at the end of the store.
  List<byte[]> values(byte[] from, int limit);
}
