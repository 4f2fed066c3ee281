package io.ringhold.txn;

/// All replicas of a shard must apply a log entry with the same limits.
///
/// @param patienceMs a lock or an open decision of this age is taken for abandoned
/// @param readBytes of the keys and values that one transaction reads
/// @param openBytes of a shard's locks, and again of its open decisions. These are in memory
/// @param finishedBytes of its finished rows, which are only in the store
public record Limits(long patienceMs, long readBytes, long openBytes, long finishedBytes) {}
