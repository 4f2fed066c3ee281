package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.txn.TxnCondition;
import java.util.List;

/// A read of the store that applying a command will make, and that can be made ahead of it.
public sealed interface Lookup {
  /// @param needsVersion whether the key's version, expiry and size are looked up
  /// @param needsValue whether the bytes of its value are read
  record Key(Bytes key, boolean needsVersion, boolean needsValue) implements Lookup {}

  /// The ranges that one transaction checks. They are read in turn, because they may overlap.
  record Ranges(List<TxnCondition.IfCount> ranges) implements Lookup {}
}
