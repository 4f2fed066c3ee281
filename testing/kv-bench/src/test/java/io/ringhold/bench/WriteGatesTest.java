package io.ringhold.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bench.DiskResult.Row;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteGatesTest {
  private static DiskResult result(List<Row> rows) {
    return new DiskResult("ringhold", DiskScenario.SLOW_DISK_PUTS, rows);
  }

  private static String failedGates(List<Row> rows) {
    return String.join(" ", result(rows).failedGates());
  }

  /// The records have 100 bytes in all.
  private static TableWrites writes(long written, long largest, long settled) {
    return new TableWrites(100, written, largest, settled, Duration.ZERO, Duration.ZERO);
  }

  private static WriteGates.PutsRound puts(double rate, long pauseMillis, long failed) {
    return new WriteGates.PutsRound(rate, 0, 0, 0, Duration.ofMillis(pauseMillis), failed);
  }

  @ParameterizedTest
  @CsvSource({
    "600, 700, 200, 150, ''",
    "601, 700, 200, 150, load",
    "600, 701, 200, 150, overwrite",
    "600, 700, 201, 150, load-largest overwrite-largest",
    "600, 700, 200, 151, load-settled overwrite-settled"
  })
  void largeRecordsHaveFixedLimits(
      long load, long overwrite, long largest, long settled, String failed) {
    var rows =
        WriteGates.ofLargeRecords(
            writes(load, largest, settled), writes(overwrite, largest, settled), 100);
    assertThat(failedGates(rows)).isEqualTo(failed);
  }

  @ParameterizedTest
  @CsvSource({"600, ''", "601, load-against"})
  void smallRecordsAreWrittenAThirdLessOftenThanInTheOtherCheckout(long written, String failed) {
    var other = result(WriteGates.ofSmallRecords(writes(900, 100, 100), Optional.empty()));
    assertThat(
            failedGates(WriteGates.ofSmallRecords(writes(written, 100, 100), Optional.of(other))))
        .isEqualTo(failed);
  }

  @ParameterizedTest
  @CsvSource({
    "1000, 1800, 1000, 0, ''",
    "1000, 1799, 1000, 0, puts-against",
    "   0, 1800, 1000, 0, puts-against",
    "1000, 1800, 1001, 1, longest-pause failed"
  })
  void sustainedPutsAreComparedWithTheOtherCheckout(
      double otherRate, double rate, long pauseMillis, long failedPuts, String failed) {
    // The first and the last round are outliers, which do not move the median.
    var other = List.of(puts(1000, 0, 0), puts(otherRate, 0, 0), puts(otherRate, 0, 0));
    var own = List.of(puts(1, pauseMillis, failedPuts), puts(rate, 0, 0), puts(9000, 0, 0));
    assertThat(failedGates(WriteGates.ofSustainedPuts(own, Optional.of(other)))).isEqualTo(failed);
  }

  @Test
  void aMissedTargetIsShownButFailsNoGate() {
    var result = result(WriteGates.ofSustainedPuts(List.of(puts(0, 0, 0)), Optional.empty()));
    assertThat(result.line())
        .startsWith("slow-disk-puts of ringhold: passed")
        .containsPattern("missed records +0 MB/s");
    assertThat(result.json())
        .contains("\"passed\":true,\"failed_gates\":[],\"puts\":0.000,", "\"tables\":null");
  }
}
