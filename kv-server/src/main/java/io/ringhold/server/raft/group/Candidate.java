package io.ringhold.server.raft.group;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// What a replica says when it is asked whether it could lead its shard. This only decides who
/// stands for election first. Raft alone decides who wins.
///
/// @param lastTerm of the last entry in its log, like the index
/// @param isFit it would serve clients at once
/// @param hasLostLeader its leader's connection has just closed, or it hears no leader
public record Candidate(
    String peerId, long lastTerm, long lastIndex, boolean isFit, boolean hasLostLeader) {
  private static final Comparator<Candidate> BY_LOG =
      Comparator.comparingLong(Candidate::lastTerm).thenComparingLong(Candidate::lastIndex);

  /// Of those that a majority would vote for, one that is fit. All who compare the same candidates
  /// choose the same one, so that the votes are not split.
  ///
  /// @param voters how many the shard has, also those that have not answered
  public static Optional<Candidate> best(List<Candidate> candidates, int voters) {
    return candidates.stream()
        .filter(one -> 2 * one.votesOf(candidates) > voters)
        .max(
            Comparator.comparing(Candidate::isFit)
                .thenComparing(BY_LOG)
                .thenComparing(Candidate::peerId));
  }

  private long votesOf(List<Candidate> voters) {
    return voters.stream().filter(voter -> BY_LOG.compare(voter, this) <= 0).count();
  }
}
