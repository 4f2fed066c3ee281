package io.ringhold.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The command-line options that only the part `large` has.
final class LargeOptions {
  static final int VALUE_BYTES = 1_000;
  static final int RECORD_BYTES = Records.KEY_BYTES + VALUE_BYTES;

  @Option(
      names = "--large",
      split = ",",
      paramLabel = "SCENARIO",
      converter = Scenario.Names.class,
      completionCandidates = Scenario.Names.class,
      description =
          "Run the part LARGE with these scenarios, in this order, but those of the disk last. Default: ${COMPLETION-CANDIDATES}.")
  private List<Scenario> scenarios = List.of();

  @Option(
      names = "--megabytes",
      description =
          "LARGE: the size of all keys and values. write-amplification-small has as many records, but smaller ones. Default: 680 in cold-reads, 30000 in beyond-memory, 6144 in the other scenarios of the disk, and 4000 in the rest.")
  private @Nullable Integer megabytes;

  @Option(
      names = "--duration",
      paramLabel = "SECONDS",
      description =
          "LARGE: how long a rate is measured. Default: 4 for each rate of cold-reads, 3 for each round of beyond-memory, and 120 in slow-disk-puts.")
  private @Nullable Double duration;

  @Option(
      names = "--loaded",
      paramLabel = "DIR",
      description =
          "LARGE: keep the loaded clusters in DIR, or use those that are there. Scenarios run on copies of them.")
  @Nullable Path loaded;

  @Option(
      names = "--absence",
      defaultValue = "60",
      paramLabel = "SECONDS",
      description = "LARGE: how long the follower is away in absence. Default: ${DEFAULT-VALUE}.")
  private double absence;

  @Option(
      names = "--roll-absence",
      defaultValue = "30",
      paramLabel = "SECONDS",
      description = "LARGE: how long each node is away in roll. Default: ${DEFAULT-VALUE}.")
  private double rollAbsence;

  @Option(
      names = "--entries",
      defaultValue = "1000000",
      description =
          "LARGE: the log entries that the follower misses in entries. Default: ${DEFAULT-VALUE}.")
  int entries;

  @Option(
      names = "--baseline",
      defaultValue = "15",
      paramLabel = "SECONDS",
      description =
          "LARGE: how long the writers are watched before and after each scenario. A new cluster warms up for twice as long. Default: ${DEFAULT-VALUE}.")
  private double baseline;

  @Option(
      names = "--give-up",
      defaultValue = "1200",
      paramLabel = "SECONDS",
      description =
          "LARGE: a catch-up, rebuild or growth fails after this time. Default: ${DEFAULT-VALUE}.")
  private double giveUp;

  void check(boolean runs) {
    if (namesScenarios() && !runs) {
      throw new IllegalArgumentException("--large does not go with other parts");
    }
    if (DoubleStream.of(
            records(1),
            (double) duration(1).toNanos(),
            absence,
            rollAbsence,
            entries,
            baseline,
            giveUp)
        .anyMatch(number -> number <= 0)) {
      throw new IllegalArgumentException(
          "--megabytes, --duration, --absence, --roll-absence, --entries, --baseline and --give-up must be more than 0");
    }
  }

  boolean namesScenarios() {
    return !scenarios.isEmpty();
  }

  <S extends Scenario> List<S> scenarios(Class<S> kind) {
    return (namesScenarios() ? scenarios : Scenario.all())
        .stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  int records(int defaultMegabytes) {
    return Math.toIntExact(
        (megabytes == null ? defaultMegabytes : megabytes) * 1_000_000L / RECORD_BYTES);
  }

  Duration duration(double defaultSeconds) {
    return BenchOptions.duration(duration == null ? defaultSeconds : duration);
  }

  Duration absence() {
    return BenchOptions.duration(absence);
  }

  Duration rollAbsence() {
    return BenchOptions.duration(rollAbsence);
  }

  Duration baseline() {
    return BenchOptions.duration(baseline);
  }

  Duration giveUp() {
    return BenchOptions.duration(giveUp);
  }
}
