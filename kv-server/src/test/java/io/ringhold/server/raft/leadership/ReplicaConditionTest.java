package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.raft.leadership.ReplicaCondition.Leader;
import org.junit.jupiter.api.Test;

class ReplicaConditionTest {
  private static final Leader AT_REST = ready(10, 10, 10);

  private static Leader ready(long last, long committed, long applied) {
    return new Leader(last, committed, applied, true, true, false, false, false);
  }

  private static Leader elected(boolean isAnswered, long committed, long applied) {
    return new Leader(100, committed, applied, isAnswered, false, false, false, false);
  }

  @Test
  void aNewLeaderWaitsForItsFollowersThenForItsFirstCommitAndThenForItsReplay() {
    assertThat(ReplicaCondition.of(elected(false, 5, 5), elected(false, 5, 5)))
        .isEqualTo(ReplicaCondition.CONNECTING);
    assertThat(ReplicaCondition.of(elected(false, 5, 5), elected(true, 5, 5)))
        .isEqualTo(ReplicaCondition.FIRST_COMMIT);
    assertThat(ReplicaCondition.of(elected(true, 100, 20), elected(true, 100, 60)))
        .isEqualTo(ReplicaCondition.REPLAYING);
  }

  @Test
  void anEntryWaitsOnlyIfItIsStillUncommittedAtTheNextPoll() {
    assertThat(ReplicaCondition.of(AT_REST, ready(11, 10, 10))).isEqualTo(ReplicaCondition.SERVING);
    assertThat(ReplicaCondition.of(ready(11, 10, 10), ready(12, 11, 10)))
        .isEqualTo(ReplicaCondition.SERVING);
    assertThat(ReplicaCondition.of(ready(11, 10, 10), ready(11, 10, 10)))
        .isEqualTo(ReplicaCondition.COMMITTING);
  }

  @Test
  void aLeaderWithoutNewEntriesIsIdleUnlessItRefusesThem() {
    assertThat(ReplicaCondition.of(AT_REST, AT_REST)).isEqualTo(ReplicaCondition.IDLE);
    assertThat(ReplicaCondition.of(AT_REST, new Leader(10, 10, 10, true, true, true, false, false)))
        .isEqualTo(ReplicaCondition.HANDING_OVER);
    assertThat(ReplicaCondition.of(AT_REST, new Leader(10, 10, 10, true, true, false, true, false)))
        .isEqualTo(ReplicaCondition.OVERLOADED);
  }

  @Test
  void slowWritesMeanAQueueOnlyWhileTheLogGrows() {
    assertThat(ReplicaCondition.of(AT_REST, new Leader(12, 11, 11, true, true, false, false, true)))
        .isEqualTo(ReplicaCondition.QUEUEING);
    assertThat(ReplicaCondition.of(AT_REST, new Leader(10, 10, 10, true, true, false, false, true)))
        .isEqualTo(ReplicaCondition.IDLE);
  }
}
