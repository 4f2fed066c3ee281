package io.ringhold.server.raft.log;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// A pause in which a [GroupCommitQueue] proposes nothing, so that a snapshot can pin all shards at
/// one moment, or the next leader can catch up. Each pause is short, and is followed by as much
/// time without one. Times are in nanoseconds.
final class ProposalPause {
  private final Set<Object> holders = new HashSet<>();
  private long since;
  private long until;

  ProposalPause(long now) {
    since = now;
    until = now;
  }

  /// 0 while the queue may propose.
  long left(long now) {
    return Math.max(0, until - now);
  }

  /// How long a new holder has to wait.
  long rest(long now) {
    return left(now) > 0 ? 0 : Math.max(0, until + (until - since) - now);
  }

  /// Begins one, or joins the running one. `longest` counts from its beginning, so that a stream of
  /// holders cannot prolong it.
  void join(Object holder, Duration longest, long now) {
    if (left(now) == 0) {
      holders.clear();
      since = now;
      until = now;
    }
    until = since + Math.max(until - since, longest.toNanos());
    holders.add(holder);
  }

  void leave(Object holder, long now) {
    if (holders.remove(holder) && holders.isEmpty() && left(now) > 0) {
      until = now;
    }
  }
}
