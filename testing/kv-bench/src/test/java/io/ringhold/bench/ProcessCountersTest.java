package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessCountersTest {
  private static HttpPage page(long startedAt, String series) {
    return new HttpPage("process_start_time_seconds " + startedAt + "\n" + series);
  }

  @Test
  void eachProcessCountsOnceWithItsHighestValue() {
    var counters = new ProcessCounters("sent");
    counters.record(0, page(1, "sent 10"));
    counters.record(0, page(1, "sent 30"));
    counters.record(0, page(1, ""));
    counters.record(1, page(1, "sent 5"));
    // The new process has already passed the old one, so the value alone does not show the restart.
    counters.record(0, page(2, "sent 100"));
    assertThat(counters.total()).isEqualTo(135);
  }
}
