package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class EntryPacerTest {
  private final EntryPacer pacer = new EntryPacer();

  @Test
  void aNodeThatIsIdleOrMerelyBusyHasNoInterval() {
    assertThat(intervalAfter(0, 0, 10, 45, 45, 45, 3)).isZero();
  }

  @Test
  void singleLongWaitsCauseNoInterval() {
    assertThat(intervalAfter(2, 5_000, 2, 700, 2)).isZero();
  }

  @Test
  void theIntervalGrowsWhileRequestsWaitLongAndHasALimit() {
    assertThat(intervalAfter(90, 90)).hasMillis(40);
    assertThat(intervalAfter(90)).hasMillis(80);
    assertThat(intervalAfter(5_000, 5_000)).hasMillis(160);
    assertThat(intervalAfter(90, 90, 90, 90)).isEqualTo(EntryPacer.INTERVAL_MAX);
  }

  @Test
  void theIntervalStaysWhileItKeepsTheWaitsShorter() {
    assertThat(intervalAfter(90, 90, 90, 30, 40, 25)).hasMillis(80);
    assertThat(intervalAfter(10)).hasMillis(70);
  }

  @Test
  void theIntervalEndsWithinASecondOfIdleProcessors() {
    assertThat(intervalAfter(90, 90, 90, 90, 90, 90, 90, 90, 90))
        .isEqualTo(EntryPacer.INTERVAL_MAX);
    assertThat(intervalAfter(new int[10])).isZero();
  }

  private Duration intervalAfter(int... waitsMillis) {
    for (int millis : waitsMillis) {
      pacer.measured(Duration.ofMillis(millis));
    }
    return Duration.ofNanos(pacer.intervalNanos());
  }
}
