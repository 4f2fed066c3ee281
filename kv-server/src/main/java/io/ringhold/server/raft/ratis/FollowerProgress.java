package io.ringhold.server.raft.ratis;

import java.util.List;
import org.apache.ratis.util.Timestamp;

/// A follower's match index and last response time. They only decide which follower gets an entry
/// first. Raft alone decides when it is committed.
record FollowerProgress(long confirmed, Timestamp answeredAt) {
  /// Whether the leader and the followers ahead of this one form a majority of the `voters`, which
  /// counts the leader too. Ahead means a higher match index, or the same and an earlier response.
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
