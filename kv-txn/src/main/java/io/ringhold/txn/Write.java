package io.ringhold.txn;

import io.ringhold.bytes.Bytes;

/// One change of one key.
public sealed interface Write {
  Bytes key();

  record Put(Bytes key, Bytes value) implements Write {}

  record Delete(Bytes key) implements Write {}
}
