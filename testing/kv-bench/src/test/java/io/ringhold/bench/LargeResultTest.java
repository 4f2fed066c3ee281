package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class LargeResultTest {
  private static final LargeResult.Nodes QUIET = new LargeResult.Nodes(0, 0, 1, 100);

  /// The absence is 60 s, the shards have 1,000 bytes, and 200 bytes were written.
  private static LargeResult result(
      LargeScenario scenario,
      Optional<String> failure,
      long recoveryMillis,
      LargeResult.Nodes nodes,
      long failedRequests) {
    return new LargeResult(
        scenario,
        failure,
        Duration.ofSeconds(60),
        Duration.ofMillis(recoveryMillis),
        1_000,
        nodes,
        new LargeResult.Writers(1_000, 690, 200, Duration.ofMillis(40), failedRequests));
  }

  @ParameterizedTest
  @CsvSource({
    "ABSENCE,         180000,    0, 1.30, 1, ''",
    "ABSENCE,         180001,    0, 1.30, 0, catch-up",
    "ABSENCE,           1000,    1, 1.31, 0, tables disk",
    "ROLL,            999000,    0, 2.00, 0, ''",
    "ROLL,              1000,    1, 1.00, 1, tables requests",
    "REBUILD,         999000, 1700, 2.00, 1, ''",
    "REBUILD,           1000, 1701, 1.00, 0, sent",
    "REBUILD_LIMITED,   1000, 1701, 1.00, 0, sent",
    "GROW,              1000, 1701, 1.00, 0, sent",
    "GROW_LIMITED,      1000, 1701, 1.00, 0, sent",
    "ENTRIES,         999000, 9000, 2.00, 1, ''"
  })
  void eachScenarioIsJudgedByItsOwnGates(
      LargeScenario scenario,
      long recoveryMillis,
      long copiedBytes,
      double diskRatio,
      long failedRequests,
      String failedGates) {
    var nodes = new LargeResult.Nodes(copiedBytes, copiedBytes, diskRatio, 100);
    var result = result(scenario, Optional.empty(), recoveryMillis, nodes, failedRequests);
    assertThat(
            result.gates().stream()
                .filter(gate -> !gate.passed())
                .map(LargeResult.Gate::name)
                .collect(Collectors.joining(" ")))
        .isEqualTo(failedGates);
    assertThat(result.passed()).isEqualTo(failedGates.isEmpty());
  }

  @ParameterizedTest
  @EnumSource
  void aScenarioThatDidNotEndFails(LargeScenario scenario) {
    var result = result(scenario, Optional.of("node-1 has exited"), 0, QUIET, 0);
    assertThat(result.line()).startsWith(scenario + ": FAILED").contains("node-1 has exited");
    assertThat(result.json()).contains("\"passed\":false,\"failed_gates\":[\"ends\"");
  }

  @Test
  void aMissedTargetIsShownButFailsNoGate() {
    assertThat(result(LargeScenario.ROLL, Optional.empty(), 0, QUIET, 0).line())
        .startsWith("roll: passed")
        .contains("missed writers  0.69 of the rate before");
  }
}
