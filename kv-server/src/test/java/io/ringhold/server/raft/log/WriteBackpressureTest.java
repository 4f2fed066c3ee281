package io.ringhold.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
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

  @Test
  void aFollowerAppliesSlowerAsItsLevelZeroFillsButNeverStops() {
    int entry = 256 << 10;

    assertThat(WriteBackpressure.followerNanos(0.55, entry)).isZero();
    assertThat(WriteBackpressure.followerNanos(0.85, entry)).isBetween(15_000_000L, 16_000_000L);
    assertThat(WriteBackpressure.followerNanos(1, entry)).isBetween(249_000_000L, 251_000_000L);
    assertThat(WriteBackpressure.followerNanos(1, 100)).isLessThan(100_000L);
  }
}
