package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrowthGatesTest {
  /// The machine is ten times slower in the second round, and the third has an outlier.
  @ParameterizedTest
  @CsvSource({"125, true", "126, false"})
  void theMedianOfTheRatiosWithinEachRoundDecides(double second, boolean passes) {
    var rounds = new GrowthGates<>(List.of(10.0, 100.0, 10.0), List.of(10.0, second, 900.0));
    var result =
        new DiskResult(
            "ringhold",
            DiskScenario.BEYOND_MEMORY,
            rounds.requireNoGrowth("start", "s", Double::valueOf));

    assertThat(result.passed()).isEqualTo(passes);
    assertThat(result.json()).contains("\"start_small\":10.000");
    assertThat(result.value("start-large")).isEqualTo(second);
  }

  /// A round in which the node answered no request has no p99, and a median must not hide that.
  @Test
  void oneRoundWithoutP99FailsTheGate() {
    var rounds = new GrowthGates<>(List.of(10.0, 10.0, 10.0), List.of(10.0, 10.0, Double.NaN));
    var rows = rounds.requireNoGrowth("get-p99", "ms", Double::valueOf);

    assertThat(new DiskResult("ringhold", DiskScenario.BEYOND_MEMORY, rows).passed()).isFalse();
  }
}
