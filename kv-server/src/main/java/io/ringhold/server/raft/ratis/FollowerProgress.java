package io.ringhold.server.raft.ratis;

import java.util.List;
import org.apache.ratis.util.Timestamp;

/// A follower's match index and last response time. They only decide which follower gets an entry
/// first. Raft alone decides when it is committed.
record FollowerProgress(long confirmed, Timestamp answeredAt) {
  /// Whether the leader has a majority with the followers that are ahead of this one.
  ///
  /// @param voters the number of the shard's voters, including the leader
  boolean isSpare(List<FollowerProgress> others, int voters) {
    int ahead = 1;
    for (FollowerProgress other : others) {
      if (other.confirmed == confirmed
          ? other.answeredAt.compareTo(answeredAt) < 0
          : other.confirmed > confirmed) {
        ahead++;
      }
    }
    return 2 * ahead > voters;
  }
}
