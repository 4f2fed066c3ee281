package io.ringhold.server.raft.ratis;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// A leads, and the change is entry 10.
class JointConsensusOrderTest {
  private static final long ALL = Long.MAX_VALUE;
  private static final Set<String> ONE = Set.of("a");
  private static final Set<String> TWO = Set.of("a", "b");
  private static final Set<String> FOUR = Set.of("a", "b", "c", "d");

  private static JointConsensusOrder dJoins(long ofB, long ofD) {
    return new JointConsensusOrder(
        Set.of("a", "b", "c"), FOUR, 10, Map.of("b", ofB, "c", 9L, "d", ofD), 9);
  }

  private static JointConsensusOrder cLeaves(long ofB) {
    return new JointConsensusOrder(
        FOUR, Set.of("a", "b", "d"), 10, Map.of("b", ofB, "c", 9L, "d", 9L), 9);
  }

  @Test
  void whoJoinsGetsTheChangeFirst() {
    assertThat(dJoins(9, 9).lastFor("d", 10, ZERO)).isEqualTo(10);
    assertThat(dJoins(9, 9).lastFor("b", 10, ZERO)).isEqualTo(9);
    assertThat(dJoins(9, 10).lastFor("b", 10, ZERO)).isEqualTo(ALL);
  }

  @Test
  void whoJoinsGetsLaterEntriesAfterOneWhoStays() {
    assertThat(dJoins(10, 10).lastFor("d", 11, ZERO)).isEqualTo(10);
    assertThat(dJoins(11, 10).lastFor("d", 11, ZERO)).isEqualTo(11);
  }

  @Test
  void aSilentReplicaHoldsTheNewVotersUpOnlyBriefly() {
    assertThat(dJoins(9, 10).lastFor("d", 11, JointConsensusOrder.WAIT_MAX)).isEqualTo(ALL);
    assertThat(dJoins(9, 9).lastFor("b", 10, JointConsensusOrder.WAIT_MAX)).isEqualTo(ALL);
    assertThat(dJoins(10, 9).lastFor("b", 11, ZERO)).isEqualTo(ALL);
  }

  @Test
  void whoLeavesGetsTheChangeAfterOneWhoStays() {
    assertThat(cLeaves(9).lastFor("b", 10, ZERO)).isEqualTo(ALL);
    assertThat(cLeaves(9).lastFor("c", 10, JointConsensusOrder.WAIT_MAX)).isEqualTo(9);
    assertThat(cLeaves(10).lastFor("c", 10, ZERO)).isEqualTo(10);
  }

  @Test
  void theFirstFollowerWaitsForNobody() {
    assertThat(lastForOnlyFollower(ONE, TWO, 9)).isEqualTo(ALL);
  }

  @Test
  void theLastFollowerIsNeverAheadOfTheLeadersDisk() {
    for (long flushed = 8; flushed <= 11; flushed++) {
      assertThat(lastForOnlyFollower(TWO, ONE, flushed)).isEqualTo(flushed);
      assertThat(lastForOnlyFollower(ONE, ONE, flushed)).isEqualTo(flushed);
    }
  }

  private static long lastForOnlyFollower(Set<String> before, Set<String> after, long flushed) {
    return new JointConsensusOrder(before, after, 10, Map.of("b", 8L), flushed)
        .lastFor("b", 9, ZERO);
  }
}
