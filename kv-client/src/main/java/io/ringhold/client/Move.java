package io.ringhold.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A planned, running or finished move of a shard's replica from one node to another.
///
/// @param id the number of the move; 0 in a dry run
/// @param shard [ClusterState#META] for the meta group
/// @param from null when a replica is only added
/// @param to null when a replica is only taken away
/// @param note what it waits for, or why it makes no progress; may be empty
/// @param reason why it was planned
/// @param bytesTotal 0 while it is not known
/// @param plannedAtMillis when it was planned, in milliseconds since 1970
/// @param endedAtMillis when it ended, in milliseconds since 1970; 0 until then
public record Move(
    long id,
    int shard,
    @Nullable String from,
    @Nullable String to,
    Phase phase,
    String note,
    String reason,
    long bytesDone,
    long bytesTotal,
    long plannedAtMillis,
    long endedAtMillis) {

  public enum Phase {
    /// A phase of a newer server, which this client does not know.
    UNKNOWN,
    PLANNED,
    COPYING,
    SWAPPING,
    CLEANING,
    DONE,
    CANCELLED
  }

  public boolean isOver() {
    return phase == Phase.DONE || phase == Phase.CANCELLED;
  }

  public boolean concerns(String node) {
    return node.equals(from) || node.equals(to);
  }

  /// The moves that were planned, or that a dry run would plan.
  ///
  /// @param epoch the epoch that the plan created; for a dry run, the epoch that it is based on
  /// @param splits how many new shards are made first, by splitting; the moves that follow are not
  ///   known yet
  public record Plan(long epoch, List<Move> moves, int splits) {
    public Plan {
      moves = List.copyOf(moves);
    }

    /// A plan without splits.
    ///
    /// @deprecated use the constructor with all components
    @Deprecated
    public Plan(long epoch, List<Move> moves) {
      this(epoch, moves, 0);
    }
  }

  /// The limits on the speed of moves. A null component leaves that limit unchanged.
  ///
  /// @param atOnce how many run at the same time
  /// @param bytesPerSecond the rate limit of each sending node; 0 = no limit
  public record Limits(@Nullable Integer atOnce, @Nullable Long bytesPerSecond) {
    /// The value of `atOnce` that lets the number of parallel moves grow with the number of nodes.
    public static final int AUTOMATIC = Integer.MAX_VALUE;
  }
}
