package io.ringhold.txn;

/// Time and size limits of transactions. All replicas must apply a log entry with the same ones.
///
/// @param abandonedAfterMs the age at which a lock or an open decision counts as abandoned
/// @param keepMs how long after its issue time a transaction is remembered; later it is refused
/// @param registeredKeepMs the same for a transaction with an idempotency key
/// @param readBytes the most bytes of keys and values that one transaction may read
/// @param recordedBytes the most bytes of reads that are stored for a retry
/// @param openBytes the memory for a shard's locks, and separately for its open decisions. Any
///   transaction is admitted while less is used, so that a large one does not starve
public record TxnLimits(
    long abandonedAfterMs,
    long keepMs,
    long registeredKeepMs,
    long readBytes,
    long recordedBytes,
    long openBytes) {
  public long keepMs(TxnId txn) {
    return txn.isRegistered() ? registeredKeepMs : keepMs;
  }
}
