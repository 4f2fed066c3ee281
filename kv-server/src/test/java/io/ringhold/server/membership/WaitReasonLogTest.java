package io.ringhold.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WaitReasonLogTest {
  @Test
  void eachReasonIsLoggedOnce() {
    List<String> log = new ArrayList<>();
    var waits = new WaitReasonLog(log::add);
    List.of("copied 1 of 90", "node-11 is silent", "node-12 is silent", "copied 20 of 90")
        .forEach(reason -> waits.note("move", reason));
    assertThat(waits.reason("move")).isEqualTo("copied 20 of 90");
    assertThat(log)
        .containsExactly(
            "move waits: copied 1 of 90",
            "move waits: node-11 is silent",
            "move waits: node-12 is silent");
    waits.keepOnly(Set.of());
    assertThat(waits.reason("move")).isEmpty();
  }
}
