package io.ringhold.txn;

/// The result of a [TxnWrite] that a shard has applied.
///
/// @param existed for a delete, whether the key existed
/// @param expiresAtMs see [Value]
/// @param number what an edit answers, such as the sum of an increment; otherwise 0
public record TxnWriteResult(long version, boolean existed, long expiresAtMs, long number) {
  public TxnWriteResult(long version, boolean existed, long expiresAtMs) {
    this(version, existed, expiresAtMs, 0);
  }
}
