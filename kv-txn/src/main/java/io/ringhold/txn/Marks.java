package io.ringhold.txn;

/// The state of a [Participant] that lies under no key. Both halves of a split begin with it. None
/// of the three times ever falls.
///
/// @param nowMs the shard's own time, by which values expire and transactions are forgotten
/// @param timeMs the latest of that and all commit times that it has seen. Writes get this one
/// @param elapsedMs the sum of the elapsed times of its log entries
/// @param openFromMs no transaction with a lock or an open decision was issued earlier, and each
///   value that [Participant#prolonging] names was still alive then
public record Marks(long nowMs, long timeMs, long elapsedMs, long openFromMs) {
  public static final Marks NEW = new Marks(0, 0, 0, Long.MAX_VALUE);
}
