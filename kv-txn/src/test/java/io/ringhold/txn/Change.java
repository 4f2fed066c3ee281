package io.ringhold.txn;

import org.jspecify.annotations.Nullable;

/// A write as a shard has applied it.
record Change(Write write, long version, long expiresAtMs, TxnId txn, long timeMs) {
  @Nullable Value value() {
    return write instanceof Write.Put put ? new Value(put.value(), version, expiresAtMs) : null;
  }
}
