package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SwitchesTest {
  @Test
  void addsBothKinds() {
    var status = "Threads:\t9\nvoluntary_ctxt_switches:\t40\nnonvoluntary_ctxt_switches:\t2\n";
    assertThat(Switches.parse(status)).isEqualTo(42);
  }

  @Test
  void aThreadThatEndsTakesNothingAway() {
    var before = new Switches(Map.of(Path.of("ends"), 1000L, Path.of("stays"), 10L));
    var after = new Switches(Map.of(Path.of("stays"), 15L, Path.of("begins"), 2L));
    assertThat(after.since(before)).hasValue(7);
  }

  @Test
  void areUnknownWithoutProcesses() {
    var none = Switches.of(List.of(Long.MAX_VALUE));
    assertThat(none.since(none)).isEmpty();
  }
}
