package io.ringhold.server.time;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.protocols.NodeLog;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class BurstTest {
  @Test
  void aTaskThatThrowsIsLoggedAndTheNextOneRuns() {
    var events = new ArrayList<String>();
    var log = NodeLog.open();
    try {
      Burst.of(() -> {
        Burst.afterwards(() -> {
          throw new IllegalStateException("call is closed");
        });
        Burst.afterwards(() -> events.add("sent"));
      });
    } finally {
      log.close();
    }
    assertThat(log.lines()).anyMatch(line -> line.contains("call is closed"));
    assertThat(events).containsExactly("sent");
  }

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
