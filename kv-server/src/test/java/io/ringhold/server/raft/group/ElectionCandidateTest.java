package io.ringhold.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionCandidateTest {
  private static ElectionCandidate fit(String name, long term, long index) {
    return new ElectionCandidate(name, term, index, true, true);
  }

  private static ElectionCandidate cold(String name, long term, long index) {
    return new ElectionCandidate(name, term, index, false, true);
  }

  private static Optional<String> best(int voters, ElectionCandidate... candidates) {
    Optional<ElectionCandidate> best = ElectionCandidate.best(List.of(candidates), voters);
    assertThat(ElectionCandidate.best(List.of(candidates).reversed(), voters)).isEqualTo(best);
    return best.map(ElectionCandidate::peerId);
  }

  @ParameterizedTest
  @CsvSource({
    "a, bc, '', 3, true", // The leader is dead.
    "a, bcd, e, 5, true",
    "a, b, c, 3, false", // Only one follower is cut off.
    "a, bc, a, 3, false", // The leader is slow.
    "a, abc, '', 3, true", // It has restarted or resigned.
    "a, ab, '', 3, true",
    "a, ab, c, 3, false", // It hands over to c.
    ", ab, '', 3, true", // All have restarted.
    ", ab, c, 3, false", // Two have restarted, and c may lead.
    ", ab, '', 4, false",
  })
  void anElectionIsOrderedOnlyIfNobodyLeads(
      @Nullable String leader, String lost, String others, int voters, boolean isOrdered) {
    List<ElectionCandidate> answers =
        (lost + others)
            .chars()
            .mapToObj(Character::toString)
            .map(name -> new ElectionCandidate(name, 1, 1, true, lost.contains(name)))
            .toList();
    assertThat(ElectionCandidate.areLeaderless(answers, voters, leader)).isEqualTo(isOrdered);
  }

  @Test
  void thePreferredLeaderWinsOnlyATie() {
    var a = new ElectionCandidate("a", 1, 5, true, true);
    var b = new ElectionCandidate("b", 1, 5, true, true);
    var ahead = new ElectionCandidate("c", 1, 6, true, true);
    assertThat(ElectionCandidate.best(List.of(a, b), 3, List.of("a", "b"))).contains(a);
    assertThat(ElectionCandidate.best(List.of(a, b, ahead), 3, List.of("a"))).contains(ahead);
  }

  @Test
  void ofEqualLogsTheFitOneStands() {
    assertThat(best(3, fit("a", 2, 7), cold("b", 2, 7))).contains("a");
    assertThat(best(3, fit("a", 2, 7), fit("b", 2, 7))).contains("b");
  }

  @Test
  void whoAloneCanWinStandsThoughItIsCold() {
    assertThat(best(3, cold("a", 2, 8), fit("b", 2, 7))).contains("a");
    assertThat(best(3, cold("a", 3, 5), fit("b", 2, 7))).contains("a");
  }

  @Test
  void aFitOneNeedsOnlyTheLogOfAMajority() {
    assertThat(best(3, cold("a", 2, 8), fit("b", 2, 7), cold("c", 2, 6))).contains("b");
  }

  @Test
  void withoutAMajorityNobodyStands() {
    assertThat(best(5, fit("a", 2, 7), fit("b", 2, 7))).isEmpty();
    assertThat(best(4, fit("a", 2, 7), fit("b", 2, 7))).isEmpty();
  }
}
