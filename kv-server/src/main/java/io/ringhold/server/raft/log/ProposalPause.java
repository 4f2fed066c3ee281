package io.ringhold.server.raft.log;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/// A pause in which a [GroupCommitQueue] proposes nothing, so that a snapshot can pin all shards at
/// one moment, or the next leader can catch up. Each pause is short, and is followed by a cool-down
/// of the same length. Times are in nanoseconds.
final class ProposalPause {
  /// The longest pause that each requester allows, in nanoseconds from the pause's beginning.
  private final Map<Object, Long> holders = new HashMap<>();

  private long since;
  private long until;

  ProposalPause(long now) {
    since = now;
    until = now;
  }

  /// Returns the nanoseconds until the pause ends, or 0 if there is none.
  long left(long now) {
    return Math.max(0, until - now);
  }

  /// Returns the nanoseconds of cool-down left before another pause may begin, or 0 during a pause.
  long rest(long now) {
    return left(now) > 0 ? 0 : Math.max(0, until + (until - since) - now);
  }

  /// Begins a pause, or joins the running one, which then lasts for the largest `longest` of its
  /// holders. That counts from the pause's start, so that a stream of holders cannot prolong it.
  void join(Object holder, Duration longest, long now) {
    if (left(now) == 0) {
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
