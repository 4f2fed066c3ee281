package io.ringhold.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GrowthTest {
  private static final int MINUTES = 36;
  private static final double SLACK = 10;

  @Test
  void steadyGrowthIsCaught() {
    assertThat(grows(minute -> 100 + 0.5 * minute)).isTrue();
  }

  @Test
  void growthThatBeginsLateIsCaught() {
    assertThat(grows(minute -> 100 + 2 * Math.max(0, minute - 18))).isTrue();
  }

  @Test
  void aSawtoothIsLevelAndGrowthBeneathItIsCaught() {
    for (int period = 2; period <= MINUTES / 3; period++) {
      for (int phase = 0; phase < period; phase++) {
        IntToDoubleFunction log = sawtooth(64, period, phase);
        assertThat(grows(log)).as("period %d, phase %d", period, phase).isFalse();
        assertThat(grows(minute -> log.applyAsDouble(minute) + minute))
            .as("period %d, phase %d, with growth", period, phase)
            .isTrue();
      }
    }
  }

  @Test
  void teethThatAreOutOfStepWithTheSamplesAndEachOtherAreLevel() {
    IntToDoubleFunction memtable = sawtooth(8, 0.55, 0);
    IntToDoubleFunction tables = sawtooth(12, 2.2, 1);
    IntToDoubleFunction log = sawtooth(64, 3.7, 2);
    assertThat(
            grows(t -> memtable.applyAsDouble(t) + tables.applyAsDouble(t) + log.applyAsDouble(t)))
        .isFalse();
  }

  @Test
  void aCacheThatHasFilledIsLevel() {
    assertThat(grows(minute -> 100 + Math.min(32, 3 * minute))).isFalse();
  }

  @Test
  void peaksAtTheEndAreLevel() {
    assertThat(grows(minute -> minute > 28 ? 900 : 100)).isFalse();
  }

  private static IntToDoubleFunction sawtooth(double height, double period, int phase) {
    return minute -> 100 + height * ((minute + phase) % period) / period;
  }

  private static boolean grows(IntToDoubleFunction atMinute) {
    return Growth.of(IntStream.range(0, MINUTES).mapToDouble(atMinute).boxed().toList())
        .exceeds(SLACK);
  }
}
