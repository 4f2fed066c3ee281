package io.ringhold.server.raft.group;

import io.ringhold.server.transfer.LogHold;
import java.util.List;

/// What a replica asks of the other replicas of its shard, for the sake of those that are behind.
///
/// @param holds the log that they must keep for a replica that copies from this one, or that this
///   one leads while it catches up
/// @param bytesPerSecondMax the rate of writes that this follower can take, or 0 for any
/// @param isLogFull whether this follower must apply what it has before it gets more entries
public record ReplicaBacklog(
    int shard, List<LogHold> holds, long bytesPerSecondMax, boolean isLogFull) {
  public ReplicaBacklog {
    holds = List.copyOf(holds);
  }
}
