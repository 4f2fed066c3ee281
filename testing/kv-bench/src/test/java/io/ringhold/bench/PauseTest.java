package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PauseTest {
  private static long longest(long begun, long now, long... acknowledged) {
    var pause = new Pause(begun);
    LongStream.of(acknowledged).forEach(pause::acknowledged);
    return pause.longest(now).toNanos();
  }

  @Test
  void isTheLongestGapBetweenTwoAcknowledgements() {
    assertThat(longest(0, 100, 10, 20, 80, 95)).isEqualTo(60);
  }

  @Test
  void theTimeBeforeTheFirstAndAfterTheLastCounts() {
    assertThat(longest(0, 100, 70, 90)).isEqualTo(70);
    assertThat(longest(0, 100, 10, 20)).isEqualTo(80);
    assertThat(longest(0, 100)).isEqualTo(100);
  }

  @Test
  void aLateReportMakesNoPause() {
    assertThat(longest(0, 40, 10, 20, 30, 5, 40)).isEqualTo(10);
  }
}
