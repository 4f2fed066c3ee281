package io.ringhold.txn;

/// The reason why a call of a transaction ends without a [TxnAnswer].
public enum TxnFailureReason {
  DEADLINE,

  /// A shard has no room for more intents or open decisions.
  FULL,

  /// The values that the transaction reads are above the limit.
  TOO_LARGE,

  /// A shard has forgotten transactions of this age. An earlier call may have been applied.
  FORGOTTEN,

  /// The transaction has committed, but the values it read or the versions it wrote are unknown.
  ANSWER_LOST
}
