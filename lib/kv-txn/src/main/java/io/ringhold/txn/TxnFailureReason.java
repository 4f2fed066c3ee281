package io.ringhold.txn;

/// The reason why a call of a transaction ends without a [TxnAnswer].
public enum TxnFailureReason {
  DEADLINE,

  /// A shard has no room for more locks, or for more commits that other shards have yet to apply.
  FULL,

  /// The values that the transaction reads, or that its edits produce, exceed the size limit.
  TOO_LARGE,

  /// A shard has forgotten transactions of this age. An earlier call may have been applied.
  FORGOTTEN,

  /// The transaction has committed, but the values it read or the versions it wrote are unknown.
  ANSWER_LOST
}
