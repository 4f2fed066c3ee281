package io.ringhold.bench;

import io.ringhold.bench.DiskResult.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Judges the figures of the scenarios of the disk that write.
final class WriteGates {
  private static final String LOAD = "load";
  private static final String PUTS = "puts";
  private static final double AMPLIFICATION_TARGET = 3;

  /// The figures of `slow-disk-puts`. All rates are for one second.
  ///
  /// @param laterPuts the rate in the second half of the time
  /// @param tableBytes what flushes and compactions wrote
  /// @param writtenBytes what the disk wrote, which includes the Raft log
  record SustainedPuts(
      double puts,
      double laterPuts,
      double tableBytes,
      double writtenBytes,
      double readBytes,
      Duration longestPause,
      long failed) {}

  private WriteGates() {}

  /// @param liveBytes the keys and values of all records
  static List<Row> ofLargeRecords(TableWrites load, TableWrites overwrite, long liveBytes) {
    return List.of(
        amplification(LOAD, load).atMost(6).targetAtMost(AMPLIFICATION_TARGET),
        size("load-largest", load.largestBytes(), liveBytes).atMost(2),
        size("load-settled", load.settledBytes(), liveBytes).atMost(1.5),
        amplification("overwrite", overwrite).atMost(7).targetAtMost(AMPLIFICATION_TARGET),
        size("overwrite-largest", overwrite.largestBytes(), liveBytes).atMost(2),
        size("overwrite-settled", overwrite.settledBytes(), liveBytes).atMost(1.5));
  }

  static List<Row> ofSmallRecords(TableWrites load, Optional<DiskResult> other) {
    var rows = new ArrayList<Row>();
    rows.add(amplification(LOAD, load));
    rows.add(size("load-largest", load.largestBytes(), load.recordBytes()));
    rows.add(size("load-settled", load.settledBytes(), load.recordBytes()));
    other.ifPresent(base -> rows.add(compared(LOAD, load.amplification(), base).atMost(2.0 / 3)));
    return rows;
  }

  static List<Row> ofSustainedPuts(SustainedPuts figures, Optional<DiskResult> other) {
    double recordBytes = figures.puts() * LargeOptions.RECORD_BYTES;
    var rows = new ArrayList<Row>();
    rows.add(
        Row.of(
            PUTS,
            figures.puts(),
            "a second; %s in the second half".formatted(DiskResult.number(figures.laterPuts()))));
    other.ifPresent(base -> rows.add(compared(PUTS, figures.puts(), base).atLeast(1.8)));
    rows.add(Row.of("records", recordBytes / 1e6, "MB/s").targetAtLeast(20));
    rows.add(Row.of("tables", figures.tableBytes() / recordBytes, "times the records"));
    rows.add(Row.of("disk-written", figures.writtenBytes() / 1e6, "MB/s"));
    rows.add(Row.of("disk-read", figures.readBytes() / 1e6, "MB/s"));
    rows.add(
        Row.of("longest-pause", (double) figures.longestPause().toMillis(), "ms").atMost(1_000));
    rows.add(Row.of("failed", (double) figures.failed(), "requests").atMost(0));
    return rows;
  }

  private static Row amplification(String name, TableWrites writes) {
    return Row.of(
        name,
        writes.amplification(),
        "times the records written: %s MB for %s MB in %d s"
            .formatted(
                DiskResult.number(writes.writtenBytes() / 1e6),
                DiskResult.number(writes.recordBytes() / 1e6),
                writes.took().toSeconds()));
  }

  private static Row size(String name, long bytes, long liveBytes) {
    return Row.of(name, (double) bytes / liveBytes, "times the live data on disk");
  }

  private static Row compared(String name, double value, DiskResult other) {
    return Row.of(name + "-against", value / other.value(name), "times that of the other checkout");
  }
}
