package io.ringhold.server.raft.ratis;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/// Orders the replication of a joint-consensus change, so that followers can elect a successor
/// whenever the leader dies: first to those who join, then those who stay, then those who leave.
///
/// In Ratis 3.3.0 a replica that joins does not vote before it has the change, though those who
/// have it need that vote. And only one that stays can be sure to be elected, so no other may be
/// ahead of them all.
///
/// @param before the old voters' peer ids; `after` has the new ones
/// @param index the index of the change in the log
/// @param confirmed the match index of each follower
/// @param flushed the last index that the leader has synced
record JointConsensusOrder(
    Set<String> before, Set<String> after, long index, Map<String, Long> confirmed, long flushed) {
  /// The longest that entries are withheld from a voter of the new set, as commits may need it.
  static final Duration WAIT_MAX = Duration.ofSeconds(1);

  /// Returns the last log index that may be sent to a follower now. `next` is the first index that
  /// it lacks, and `waited` is how long entries have been withheld from it.
  long lastFor(String follower, long next, Duration waited) {
    Set<String> staying = Sets.intersection(before, after);
    if (after.contains(follower) && waited.compareTo(WAIT_MAX) >= 0) {
      return Long.MAX_VALUE;
    }
    if (!after.contains(follower) && confirmedBy(staying).findAny().isEmpty()) {
      // Only the leader stays. After a crash it needs this vote, which a longer log would deny it.
      return flushed;
    }
    if (!staying.contains(follower)) {
      long free = after.contains(follower) ? index : index - 1;
      return Math.max(free, confirmedBy(staying).max().orElse(Long.MAX_VALUE));
    }
    boolean waits =
        next <= index && confirmedBy(Sets.difference(after, before)).anyMatch(last -> last < index);
    return waits ? index - 1 : Long.MAX_VALUE;
  }

  private LongStream confirmedBy(Set<String> voters) {
    return Maps.filterKeys(confirmed, voters::contains).values().stream().mapToLong(last -> last);
  }
}
