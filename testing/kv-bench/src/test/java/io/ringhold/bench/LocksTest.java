package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LocksTest {
  @Test
  void takingTheLockAgainIsNoHandover() {
    assertThat(Locks.counted("a", List.of(1, 1, 1, 2, 1))).isEqualTo(new Locks("a", 0.4, 1));
    assertThat(Locks.counted("a", List.of())).isEqualTo(new Locks("a", 0, 0));
  }
}
