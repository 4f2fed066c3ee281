package io.ringhold.txn;

/// Time and size limits of transactions. All replicas must apply a log entry with the same ones.
///
/// @param abandonedAfterMs a lock or an open decision of this age is taken for abandoned
/// @param keepMs a transaction is remembered for so long after it was issued, and refused
///   afterwards
/// @param readBytes of the keys and values that one transaction reads
/// @param recordedBytes of those that are recorded for a retry
/// @param openBytes of a shard's locks, and again of its open decisions, which are in memory. One
///   more transaction is let in while there are fewer, so that a large one is not left waiting
public record TxnLimits(
    long abandonedAfterMs, long keepMs, long readBytes, long recordedBytes, long openBytes) {}
