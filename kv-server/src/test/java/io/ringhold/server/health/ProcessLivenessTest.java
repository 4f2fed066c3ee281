package io.ringhold.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessLivenessTest {
  @Test
  void onlyNamedThreadsAreADeadlock() {
    assertThat(ProcessLiveness.areNone(null)).as("the answer of a JVM").isTrue();
    assertThat(ProcessLiveness.areNone(new long[0])).as("the answer of a native image").isTrue();
    assertThat(ProcessLiveness.areNone(new long[] {7, 8})).isFalse();
  }
}
