package io.ringhold.server.raft.log;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides how far a Raft log is truncated. It keeps entries for other replicas while sending them
/// is cheaper than copying the shard, and within the budget of disk and heap. Every voter applies
/// this rule, because any of them may lead next.
///
/// @param durableIndex the last entry whose changes are in this replica's tables
/// @param peerIndexes the commit index of each other replica, or [#UNKNOWN]
/// @param holds the indexes from which replicas that copy the shard or catch up will continue. The
///   log is kept from there whatever a copy would cost, or they would have to begin again
/// @param copyBytes what a copy of the shard would cost
public record LogRetention(
    LogSizes sizes,
    long firstIndex,
    long lastIndex,
    long durableIndex,
    List<Long> peerIndexes,
    List<Long> holds,
    long copyBytes,
    LogBudget budget) {
  /// Stands for the commit index of a peer that this replica has not heard of since its start.
  public static final long UNKNOWN = -1;

  /// How many entries are kept before the lowest commit index of the replicas. Ratis needs one to
  /// append to. The rest are for a leader that died before its disk had what its followers
  /// committed.
  public static final long ENTRIES_KEPT_FOR_PEERS = 32;

  /// The reason for deleting entries that another replica still needs.
  public enum Limit {
    COST_OF_A_COPY,
    DISK,
    HEAP
  }

  /// @param index the last entry that may be deleted
  /// @param limit null if no replica needs the entries
  public record Truncation(long index, @Nullable Limit limit) {}

  public Truncation truncation() {
    long unneeded = durableIndex;
    for (long index : peerIndexes) {
      // A replica that the log no longer reaches has to copy the shard in any case.
      if (index <= 0 || reaches(firstIndex, index)) {
        unneeded = Math.min(unneeded, index - ENTRIES_KEPT_FOR_PEERS);
      }
    }
    long unheld = durableIndex;
    for (long index : holds) {
      if (reaches(firstIndex, index)) {
        // Ratis appends nothing to a replica whose last entry is right before the leader's log.
        unheld = Math.min(unheld, index - 1);
      }
    }
    var truncation = new Truncation(Math.min(unneeded, unheld), null);
    long tooCostly = Math.min(unheld, sizes.lastIndexBefore(copyBytes));
    truncation = atLeast(truncation, tooCostly, Limit.COST_OF_A_COPY);
    truncation = atLeast(truncation, sizes.lastIndexBefore(budget.bytes()), Limit.DISK);
    return atLeast(truncation, lastIndex - budget.entries(), Limit.HEAP);
  }

  private Truncation atLeast(Truncation truncation, long index, Limit limit) {
    long allowed = Math.min(index, durableIndex);
    boolean deletesMore = allowed > truncation.index() && allowed >= Math.max(0, firstIndex);
    return deletesMore ? new Truncation(allowed, isLacked(allowed) ? limit : null) : truncation;
  }

  /// Whether a peer that can still catch up from this log may lack the entry at this index.
  private boolean isLacked(long entryIndex) {
    return Stream.concat(peerIndexes.stream(), holds.stream())
        .anyMatch(index -> index < entryIndex && (index <= 0 || reaches(firstIndex, index)));
  }

  /// Whether a log that begins at `firstIndex` has all entries after `index`.
  public static boolean reaches(long firstIndex, long index) {
    return index + 1 >= firstIndex;
  }
}
