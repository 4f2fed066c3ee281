package io.ringhold.server.raft.group;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A replica's report of its log position and of its fitness to lead its shard. It only decides who
/// starts an election first. Raft alone decides who wins.
///
/// @param lastTerm the term of the last entry in its log
/// @param isFit whether it would serve clients at once
/// @param hasLostLeader whether its leader's connection has just closed, or it hears no leader
public record ElectionCandidate(
    String peerId, long lastTerm, long lastIndex, boolean isFit, boolean hasLostLeader) {
  private static final Comparator<ElectionCandidate> BY_LOG =
      Comparator.comparingLong(ElectionCandidate::lastTerm)
          .thenComparingLong(ElectionCandidate::lastIndex);

  /// Chooses who stands for election, among the candidates whose log would win a majority's votes:
  /// one that can serve clients at once, then the newest log. Empty if none would win. All nodes
  /// that compare the same candidates choose the same one, so that the votes are not split.
  ///
  /// @param voters the number of the shard's voters, including those that have not answered
  public static Optional<ElectionCandidate> best(List<ElectionCandidate> candidates, int voters) {
    return best(candidates, voters, List.of());
  }

  /// Like [#best(List, int)], but among equally fit candidates with equal logs `preferred` decides.
  public static Optional<ElectionCandidate> best(
      List<ElectionCandidate> candidates, int voters, List<String> preferred) {
    return candidates.stream()
        .filter(one -> 2 * one.votesOf(candidates) > voters)
        .max(
            Comparator.comparing(ElectionCandidate::isFit)
                .thenComparing(BY_LOG)
                .thenComparingInt(one -> preferred.reversed().indexOf(one.peerId()))
                .thenComparing(ElectionCandidate::peerId));
  }

  /// Whether the voters' answers justify an election without a pre-vote. A majority must report a
  /// lost leader. Unless `leader` is known and has not answered, every answer must report that,
  /// because one that does not may come from a leader, or from the successor in a handover.
  ///
  /// @param leader the peer that the asking replica takes for the leader, if any
  public static boolean areLeaderless(
      List<ElectionCandidate> answers, int voters, @Nullable String leader) {
    long lost = answers.stream().filter(ElectionCandidate::hasLostLeader).count();
    boolean isSilent =
        leader != null && answers.stream().noneMatch(one -> one.peerId().equals(leader));
    return 2 * lost > voters && (isSilent || lost == answers.size());
  }

  private long votesOf(List<ElectionCandidate> voters) {
    return voters.stream().filter(voter -> BY_LOG.compare(voter, this) <= 0).count();
  }
}
