package io.ringhold.bench;

import java.util.List;

/// Hands the values that a store reads to the caller. Both reads are linearizable.
interface ValueStore extends Store {
  /// Returns the value of a key, and throws if there is none.
  byte[] value(byte[] key);

  /// Returns up to `limit` values in key order, starting at `from`; fewer only if the keys run out.
  List<byte[]> values(byte[] from, int limit);
}
