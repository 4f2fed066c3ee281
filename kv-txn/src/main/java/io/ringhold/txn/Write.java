package io.ringhold.txn;

import io.ringhold.bytes.Bytes;

/// One change of one key.
public sealed interface Write {
  Bytes key();

  /// @param ttlMs counted from when its shard applies it; 0 = for ever
  record Put(Bytes key, Bytes value, long ttlMs) implements Write {}

  record Delete(Bytes key) implements Write {}
}
