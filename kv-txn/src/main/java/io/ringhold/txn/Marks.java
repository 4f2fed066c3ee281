package io.ringhold.txn;

/// The state of a [Participant] that lies under no key. Both halves of a split begin with it. None
/// of the three ever falls.
///
/// @param timeMs the latest of the shard's time and all commit times that it has seen
/// @param elapsedMs the sum of the elapsed times of its log entries
/// @param forgottenMs rows of transactions that were issued up to this time may be gone
public record Marks(long timeMs, long elapsedMs, long forgottenMs) {
  public static final Marks NEW = new Marks(0, 0, Long.MIN_VALUE);
}
