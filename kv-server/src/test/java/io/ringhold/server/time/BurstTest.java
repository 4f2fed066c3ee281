package io.ringhold.server.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class BurstTest {
  @Test
  void aTaskFollowsTheLastAnswerAndIsRefusedOutsideOfABurst() {
    var events = new ArrayList<String>();
    Burst.of(() -> {
      assertThat(Burst.afterwards(() -> events.add("sent"))).isTrue();
      events.add("answered");
    });
    assertThat(Burst.afterwards(() -> events.add("outside"))).isFalse();
    assertThat(events).containsExactly("answered", "sent");
  }
}
