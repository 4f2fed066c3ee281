package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ApplyLagTrackerTest {
  private final ApplyLagTracker lag = new ApplyLagTracker();

  @Test
  void itLastsFromTheFirstLookThatFoundWorkUntilThatIsApplied() {
    lag.poll(7, 7, 0);
    lag.poll(7, 8, 1_000);
    assertThat(lag.lasts()).isZero();
    lag.poll(7, 8, 1_500);
    lag.poll(7, 8, 2_000);
    assertThat(lag.lasts()).hasNanos(1_000);
    lag.poll(8, 9, 2_500);
    assertThat(lag.lasts()).isZero();
  }

  @Test
  void anIdleReplicaDoesNotLag() {
    lag.poll(7, 7, 0);
    lag.poll(7, 7, 1_000);
    assertThat(lag.lasts()).isZero();
  }

  @Test
  void slowProgressDoesNotEndIt() {
    lag.poll(7, 20, 0);
    lag.poll(8, 20, 1_000);
    lag.poll(9, 20, 2_000);
    assertThat(lag.lasts()).hasNanos(2_000);
  }

  @Test
  void entriesThatANewLeaderHasCutAreNotAwaited() {
    lag.poll(7, 20, 0);
    lag.poll(8, 8, 1_000);
    assertThat(lag.lasts()).isZero();
  }

  @Test
  void reachingOneGoalDoesNotHideTheNext() {
    lag.poll(7, 9, 0);
    lag.poll(8, 10, 1_000);
    lag.poll(9, 11, 2_000);
    assertThat(lag.lasts()).hasNanos(1_000);
  }
}
