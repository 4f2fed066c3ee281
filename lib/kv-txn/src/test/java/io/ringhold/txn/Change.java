package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// A write as a shard has applied it.
record Change(TxnWrite write, long version, long expiresAtMs, TxnId txn, long timeMs) {
  @Nullable Value value() {
    return write.value() instanceof Bytes bytes ? new Value(bytes, version, expiresAtMs) : null;
  }
}
