package io.ringhold.server.raft.group;

import io.ringhold.server.transfer.LogHold;
import java.util.List;

/// What a replica asks of the other replicas of its shard, for the sake of those that are behind.
///
/// @param holds the log that they must keep for a replica that copies from this one, or that this
///   one leads while it catches up
/// @param bytesPerSecondMax the rate of writes that this follower can take, or 0 for any
/// @param logBytesPerSecondMax the rate at which it may be sent the log that it lacks. At 0 it must
///   apply what it has before it gets any entry
public record ReplicaBacklog(
    int shard, List<LogHold> holds, long bytesPerSecondMax, long logBytesPerSecondMax) {
  /// The catch-up rate for a follower that has not reported how fast it can take log entries: it
  /// has just started, or runs an older build, which keeps all unapplied entries on the heap.
  public static final long LOG_BYTES_PER_SECOND_UNTOLD = 16 << 20;

  public ReplicaBacklog {
    holds = List.copyOf(holds);
  }
}
