package io.ringhold.server.raft.log;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// A pause in which a [GroupCommitQueue] proposes nothing, so that a snapshot can pin all shards at
/// one moment, or the next leader can catch up. A pause that has delayed a write is followed by a
/// cool-down, which those who want the next pause wait for. Times are in nanoseconds.
final class ProposalPause {
  /// With this ratio of cool-down to pause, writers are paused for a tenth of the time at most.
  private static final int REST_PER_PAUSE = 9;

  /// A longer cool-down would make snapshots miss their deadlines. Only a pause that was itself
  /// longer gets one, of its own length.
  private static final long REST_MAX = Duration.ofSeconds(1).toNanos();

  /// The longest pause that each requester allows, in nanoseconds from the pause's beginning.
  private final Map<Object, Long> holders = new HashMap<>();

  private long since;
  private long until;
  private boolean hasDelayedWrites;

  /// The end of the cool-down for the pauses before the latest one.
  private long restedAt;

  ProposalPause(long now) {
    since = now;
    until = now;
    restedAt = now;
  }

  /// Returns the nanoseconds until the pause ends, or 0 if there is none.
  long left(long now) {
    return Math.max(0, until - now);
  }

  /// Returns the nanoseconds of cool-down that are left from the pauses that have ended.
  long rest(long now) {
    return Math.max(0, (left(now) > 0 ? restedAt : endOfRest()) - now);
  }

  /// Adds the latest pause's cool-down to what was left of the earlier ones when it began.
  private long endOfRest() {
    if (!hasDelayedWrites) {
      return restedAt;
    }
    long length = until - since;
    long owed = Math.max(0, restedAt - since) + REST_PER_PAUSE * length;
    return until + Math.min(owed, Math.max(length, REST_MAX));
  }

  void writeIsWaiting(long now) {
    hasDelayedWrites |= left(now) > 0;
  }

  /// Begins a pause, or joins the running one, which then lasts for the largest `longest` of its
  /// holders. That counts from the pause's start, so that a stream of holders cannot prolong it.
  void join(Object holder, Duration longest, long now) {
    if (left(now) == 0) {
      restedAt = endOfRest();
      hasDelayedWrites = false;
      holders.clear();
      since = now;
      until = now;
    }
    until = since + Math.max(until - since, longest.toNanos());
    holders.put(holder, longest.toNanos());
  }

  /// Lowers one holder's limit. The pause still lasts as long as any other holder asks.
  void shorten(Object holder, Duration longest, long now) {
    if (left(now) > 0 && holders.replace(holder, longest.toNanos()) != null) {
      fitToHolders(now);
    }
  }

  void leave(Object holder, long now) {
    if (holders.remove(holder) != null && left(now) > 0) {
      fitToHolders(now);
    }
  }

  private void fitToHolders(long now) {
    long longest = holders.isEmpty() ? 0 : Collections.max(holders.values());
    until = now + Math.clamp(since + longest - now, 0, left(now));
  }
}
