package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OverloadTest {
  @Test
  void theFewestClientsNearTheBestSaturate() {
    var throughputs = new TreeMap<>(Map.of(16, 890L, 32, 900L, 64, 1000L, 128, 700L));
    assertThat(Overload.saturating(throughputs)).isEqualTo(32);
  }
}
