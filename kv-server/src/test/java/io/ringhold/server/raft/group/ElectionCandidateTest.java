package io.ringhold.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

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
