package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/// A transaction's put, delete or edit of one key.
public sealed interface TxnWrite {
  Bytes key();

  /// The one that it carries.
  default @Nullable Bytes value() {
    return null;
  }

  /// @param ttlMs counted from the commit time, or from its shard's own if that is earlier; 0 = for
  ///   ever
  record Put(Bytes key, Bytes value, long ttlMs) implements TxnWrite {}

  record Delete(Bytes key) implements TxnWrite {}

  /// Depends on what the key holds. Its shard says what it comes to, see [TxnStorage#effect].
  sealed interface Edit extends TxnWrite {}

  record Increment(Bytes key, long by, long ttlMs) implements Edit {}

  record SetTtl(Bytes key, long ttlMs) implements Edit {}

  record SetValue(Bytes key, Bytes value) implements Edit {}

  sealed interface Effect {}

  /// Is staged in place of an [Edit], because the old value may be gone when that is resolved.
  ///
  /// @param ttlMs as of a [Put]; 0 if it begins none
  /// @param expiresAtMs counts only if it begins no time to live
  /// @param number see [TxnWriteResult]
  record Edited(Bytes key, Bytes value, long ttlMs, long expiresAtMs, long number)
      implements TxnWrite, Effect {}

  /// @param cause means something only to the shard
  record Impossible(long cause) implements Effect {}
}
