package io.ringhold.server.raft.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StallTest {
  private final Stall stall = new Stall();

  @Test
  void itLastsFromTheFirstLookThatFoundWorkUntilSomethingIsApplied() {
    stall.look(7, false, 0);
    stall.look(7, true, 1_000);
    assertThat(stall.lasts()).isZero();
    stall.look(7, true, 1_500);
    stall.look(7, true, 2_000);
    assertThat(stall.lasts()).hasNanos(1_000);
    stall.look(8, true, 2_500);
    assertThat(stall.lasts()).isZero();
  }

  @Test
  void anIdleReplicaHasNotStalled() {
    stall.look(7, false, 0);
    stall.look(7, false, 1_000);
    assertThat(stall.lasts()).isZero();
  }
}
