package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;

/// An attempt and keys at which it is in the way: the work of one [Resolver].
public record Holder(Attempt attempt, List<Bytes> keys) {
  public Holder {
    keys = List.copyOf(keys);
  }
}
