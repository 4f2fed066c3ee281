package io.ringhold.server.raft.group;

import io.ringhold.server.shard.Refusal;
import java.util.List;
import java.util.Set;

/// Whether a replica believes that it is the leader, before a majority has confirmed that.
public sealed interface LeadershipStatus {
  /// @param voters the voters' peer ids, with this replica's; one set for each half of a joint
  ///   configuration
  record Claim(long term, long readIndex, List<Set<String>> voters) implements LeadershipStatus {}

  record NotLeading(Refusal refusal) implements LeadershipStatus {}
}
