package io.ringhold.server.edge.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ringhold.api.admin.v1.Timeline;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LatencyTimelineTest {
  private static final long HOUR_MS = 3_600_000;
  private final LatencyTimeline hour = new LatencyTimeline();

  @Test
  void percentilesAreWithinSevenPerCent() {
    var random = new Random(1);
    for (int step = 0; step < 22; step++) {
      long[] micros = random.longs(1_000, 1, 20L << step).sorted().toArray();
      for (long took : micros) {
        hour.add(step * 10_000L, took * 1_000, false);
      }
      Timeline.Step last = hour.timeline(step * 10_000L).getStepsList().getLast();
      assertThat(last.getOperations()).isEqualTo(1_000);
      assertThat(last.getP50Us()).isCloseTo(micros[499], withinPercentage(7));
      assertThat(last.getP99Us()).isCloseTo(micros[989], withinPercentage(7));
    }
  }

  @Test
  void aStepIsKeptForAnHourAndDoesNotLeakIntoTheNext() {
    hour.add(0, Long.MAX_VALUE, true);
    assertThat(hour.timeline(HOUR_MS - 1).getSteps(0).getErrors()).isOne();
    assertThat(hour.timeline(HOUR_MS).getStepsList()).isEmpty();

    hour.add(HOUR_MS, 0, false);
    assertThat(hour.timeline(HOUR_MS).getStepsList())
        .containsExactly(Timeline.Step.newBuilder().setBeganAtMs(HOUR_MS).setOperations(1).build());
  }
}
