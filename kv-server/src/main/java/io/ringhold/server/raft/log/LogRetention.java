package io.ringhold.server.raft.log;

import java.util.UUID;
import java.util.function.LongSupplier;

/// Decides how far a Raft log is truncated after a flush, keeping entries for lagging replicas.
///
/// @param bytesForLate a replica that is further behind gets a checkpoint
/// @param heldFrom the last log index in the oldest checkpoint that somebody is just being given
public record LogRetention(
    LogDirectories logs, UUID group, long bytesForLate, LongSupplier heldFrom) {
  public static final long BYTES_FOR_LATE_MAX = 64L << 20;

  /// Ratis keeps the position of every entry of a log on the heap, so the number counts too. It
  /// does not limit a replica that is catching up, which after a long copy would have to copy
  /// again.
  static final long ENTRIES_FOR_LATE_MAX = 50_000;

  /// Not even a transfer holds more: the disk counts too.
  private static final long BYTES_FOR_TRANSFERS_MAX = 1L << 30;

  /// The last entry that may go.
  ///
  /// @param neededByNobody the last entry that no replica can ask for, as far as is known
  /// @param catchingUpAt the commit index of the slowest replica that makes progress
  long cut(long durable, long neededByNobody, long catchingUpAt) {
    long cut = Math.max(neededByNobody, logs.lastBeyond(group, bytesForLate));
    cut = Math.max(cut, Math.min(durable - ENTRIES_FOR_LATE_MAX, catchingUpAt - 1));
    // Ratis appends nothing to a replica whose last entry is the one right before its log.
    cut = Math.min(cut, heldFrom.getAsLong() - 1);
    return Math.min(durable, Math.max(cut, logs.lastBeyond(group, BYTES_FOR_TRANSFERS_MAX)));
  }
}
