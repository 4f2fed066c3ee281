package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ScalingTest {
  private static Usage second(int operations, long... cpuMillis) {
    return new Usage(
        GoCallers.parse("1" + " 100".repeat(operations)),
        Duration.ofSeconds(1),
        Arrays.stream(cpuMillis).mapToObj(millis -> millis * 1_000).toList());
  }

  private static ScalingFigures figures(Usage... clusters) {
    return ScalingFigures.of(1, List.of(clusters), new Batching(0, 0, 0));
  }

  private static ScalingRow row(Usage cluster, Usage control) {
    return new ScalingRow(
        Callers.Client.GO, Workload.PUT, false, figures(cluster), Optional.of(figures(control)));
  }

  @Test
  void theBusiestNodeOfAllRoundsTogetherLimitsTheCapacity() {
    var both = figures(second(100, 400, 100, 50).plus(second(100, 100, 300, 50)));
    assertThat(both.capacity()).isEqualTo(400);
    assertThat(both.operationsPerSecond()).isEqualTo(100);
    assertThat(both.errors()).isEqualTo(2);
  }

  @Test
  void aClusterOfTheControlThatGetsLessTimeDoesNotLowerItsCapacity() {
    assertThat(figures(second(100, 500, 1, 1), second(50, 250, 1, 1)).capacity()).isEqualTo(400);
  }

  @Test
  void aFourthNodeThatAddsNothingGivesThreeQuartersOfTheControl() {
    var row = row(second(150, 500, 1, 1, 0), second(150, 500, 1, 1));
    assertThat(row.line()).contains(" 0.75 ").hasLineCount(2);
    assertThat(row.json()).contains("\"times_control\":0.750");
  }

  @Test
  void aRunWithoutAnswersIsStillReported() throws Json.SyntaxException {
    var row = row(second(0, 0, 0, 0), second(0, 0, 0, 0));
    assertThat(Json.parse(row.json()).toString()).contains("\"times_control\":null");
    assertThat(ScalingPlot.of(List.of(row))).doesNotContain("NaN");
  }

  @Test
  void thePlotShowsAFlatClusterBelowItsRisingControl() {
    Usage three = second(250, 1_000, 1, 1);
    var rows = List.of(row(three, three), row(second(250, 1_000, 1, 1, 1, 1, 1), three));
    assertThat(ScalingPlot.of(rows))
        .containsPattern("'70,160 370,160'.*stroke-width")
        .containsPattern("'70,160 370,45'.*stroke-dasharray");
  }

  @Test
  void batchingCountsOnlyWhatHappenedBetweenTwoReadings() {
    var before = new HttpPage("ringhold_raft_entry_commands_sum 100.0");
    var after =
        new HttpPage(
            """
            ringhold_raft_entry_commands_sum 140.0
            ringhold_raft_entry_commands_count 2.0
            ringhold_call_requests_sum{from="client"} 40.0
            ringhold_call_requests_count{from="client"} 8.0
            ringhold_call_requests_sum{from="node"} 10.0
            ringhold_call_requests_count{from="node"} 10.0
            """);
    assertThat(Batching.between(List.of(before), List.of(after)))
        .isEqualTo(new Batching(20, 5, 0.25));
  }
}
