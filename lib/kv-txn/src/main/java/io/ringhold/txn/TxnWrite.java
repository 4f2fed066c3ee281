package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// A transaction's put, delete or edit of one key.
public sealed interface TxnWrite {
  Bytes key();

  default @Nullable Bytes value() {
    return null;
  }

  /// @param ttlMs counted from the commit time, or from the shard's time if that is earlier; 0 for
  ///   no expiry
  record Put(Bytes key, Bytes value, long ttlMs) implements TxnWrite {}

  record Delete(Bytes key) implements TxnWrite {}

  /// A write that depends on the key's current value. [TxnStorage#effect] computes its result.
  sealed interface Edit extends TxnWrite {}

  record Increment(Bytes key, long by, long ttlMs) implements Edit {}

  record SetTtl(Bytes key, long ttlMs) implements Edit {}

  record SetValue(Bytes key, Bytes value) implements Edit {}

  sealed interface Effect {}

  /// The result of an [Edit]. It is staged instead, as the old value may be gone at the resolve.
  ///
  /// @param ttlMs a new time to live, as for a [Put]; 0 if the edit sets none
  /// @param expiresAtMs the expiry time, which applies only if `ttlMs` is 0
  /// @param number see [TxnWriteResult]
  record Edited(Bytes key, Bytes value, long ttlMs, long expiresAtMs, long number)
      implements TxnWrite, Effect {}

  /// The result of an edit that cannot be applied. Only the shard interprets the code in `cause`.
  record Impossible(long cause) implements Effect {}
}
