package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// A transaction attempt and the keys at which it may hold locks: the work of one [TxnResolver].
public record LockHolder(Attempt attempt, List<Bytes> keys) {
  public LockHolder {
    keys = List.copyOf(keys);
  }
}
