package io.ringhold.server.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProbingTest {
  private static final long NOTHING = -1;

  private final Probing probing = new Probing();

  @Test
  void aRepeatedAnswerIsNoProgress() {
    assertThat(probing.noteMismatch(9, NOTHING)).isTrue();
    assertThat(probing.noteMismatch(8, NOTHING)).isTrue();
    assertThat(probing.noteMismatch(8, NOTHING)).isFalse();
  }

  @Test
  void itLastsFromAMismatchToTheNextConfirmation() {
    assertThat(probing.isActive(NOTHING)).isFalse();
    var _ = probing.noteMismatch(9, NOTHING);
    assertThat(probing.isActive(NOTHING)).isTrue();
    assertThat(probing.isActive(9)).isFalse();
  }
}
