package io.ringhold.txn;

/// The persistent timestamps of a [Participant], which belong to no key. Both halves of a split
/// begin with them. None of the first three ever falls.
///
/// @param nowMs the shard's own time, by which values expire and transactions are forgotten
/// @param timeMs the time that writes get: the latest of `nowMs` and all commit times seen
/// @param elapsedMs the sum of the elapsed times of the shard's log entries
/// @param openFromMs no transaction with a lock or an open decision was issued earlier, and each
///   value that [Participant#prolonging] names was still alive then
public record TxnWatermarks(long nowMs, long timeMs, long elapsedMs, long openFromMs) {
  public static final TxnWatermarks NEW = new TxnWatermarks(0, 0, 0, Long.MAX_VALUE);
}
