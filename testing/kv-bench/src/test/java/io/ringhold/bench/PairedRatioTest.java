package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalDouble;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PairedRatioTest {
  private static final Cell CELL = new Cell(Workload.GET, 64, Cell.JAVA);

  @Test
  void aDriftOfTheMachineDoesNotWidenTheInterval() {
    var ratio = PairedRatio.of(CELL, "other", runs(9, i -> 110.0 * i), runs(9, i -> 100.0 * i));

    assertThat(ratio.line()).endsWith("1.10 x other; 95 % confidence interval 1.10 to 1.10");
    assertThat(ratio.json()).endsWith("\"median\":1.100,\"low\":1.100,\"high\":1.100}");
  }

  @ParameterizedTest
  @CsvSource({"6, 3.5, 1, 6", "9, 5, 2, 8", "21, 11, 6, 16", "100, 50.5, 40, 61"})
  void theIntervalHasTheRanksOfTheSignTest(int rounds, double median, int low, int high) {
    assertThat(PairedRatio.of(CELL, "other", runs(rounds, i -> i), runs(rounds, _ -> 1)))
        .isEqualTo(new PairedRatio(CELL, "other", median, low, high));
  }

  private static List<Figures> runs(int rounds, IntToDoubleFunction rate) {
    var unknown = OptionalDouble.empty();
    return IntStream.rangeClosed(1, rounds)
        .mapToObj(i -> new Figures(rate.applyAsDouble(i), 1, 1, unknown, unknown, unknown, 0))
        .toList();
  }
}
