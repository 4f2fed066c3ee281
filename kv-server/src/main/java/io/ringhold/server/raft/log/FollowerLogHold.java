package io.ringhold.server.raft.log;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Decides how much log a follower keeps for a checkpoint of its leader that it has not heard of
/// yet. If the follower is elected, the replica that copies that checkpoint needs the log after it.
/// Only one thread at a time may use this class.
public final class FollowerLogHold {
  /// The time within which the other voters hear of a new checkpoint.
  static final Duration REPORT_DELAY = Duration.ofSeconds(3);

  /// The most log that a follower keeps in case its leader has made a checkpoint not yet reported.
  static final long BYTES_MAX = 32L << 20;

  private record Flushed(long index, long atNanos) {}

  private final Deque<Flushed> recentlyFlushed = new ArrayDeque<>();
  private boolean wasLongAtOpening;

  /// Returns the index from which a follower keeps its log, in case a replica copies a checkpoint
  /// of the leader: its `durableIndex` of [#REPORT_DELAY] ago, but at most [#BYTES_MAX] back.
  public long index(LogSizes sizes, long firstIndex, long durableIndex, long nowNanos) {
    if (recentlyFlushed.isEmpty()) {
      wasLongAtOpening = sizes.bytes() > LogLimits.BYTES_MIN;
      recentlyFlushed.add(new Flushed(firstIndex, nowNanos));
    }
    recentlyFlushed.add(new Flushed(durableIndex, nowNanos));
    Flushed earlier = recentlyFlushed.removeFirst();
    while (nowNanos - recentlyFlushed.getFirst().atNanos() > REPORT_DELAY.toNanos()) {
      earlier = recentlyFlushed.removeFirst();
    }
    recentlyFlushed.addFirst(earlier);
    // A log that was long at the opening had been kept for a copy, or for an absent replica.
    return wasLongAtOpening && earlier.index() == firstIndex
        ? firstIndex
        : Math.max(earlier.index(), sizes.lastIndexBefore(BYTES_MAX) + 1);
  }
}
