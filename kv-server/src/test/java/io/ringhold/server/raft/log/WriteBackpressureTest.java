package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteBackpressureTest {
  @ParameterizedTest
  @CsvSource({
    "0, 512, 0",
    "0.5, 512, 0",
    "0.5625, 512, 637",
    "0.75, 512, 31250",
    "0.75, 1, 61",
    "0.875, 1, 549",
    "0.875, 512, 100000",
    "1, 1, 100000"
  })
  void thePauseGrowsWithPressureAndBytesUpToALimit(double pressure, int kib, long micros) {
    assertThat(WriteBackpressure.nanos(pressure, kib << 10) / 1_000).isEqualTo(micros);
  }
}
