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
      description =
          "Run the part LARGE with these scenarios, in this order. Default: ${COMPLETION-CANDIDATES}.")
  private List<LargeScenario> scenarios = List.of();

  @Option(
      names = "--megabytes",
      defaultValue = "4000",
      description = "LARGE: the size of all keys and values. Default: ${DEFAULT-VALUE}.")
  private int megabytes;

  @Option(
      names = "--loaded",
      paramLabel = "DIR",
      description =
          "LARGE: keep the loaded cluster in DIR, or use the one that is there. Scenarios run on copies of it.")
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
    if (DoubleStream.of(megabytes, absence, rollAbsence, entries, baseline, giveUp)
        .anyMatch(number -> number <= 0)) {
      throw new IllegalArgumentException(
          "--megabytes, --absence, --roll-absence, --entries, --baseline and --give-up must be more than 0");
    }
  }

  boolean namesScenarios() {
    return !scenarios.isEmpty();
  }

  List<LargeScenario> scenarios() {
    return namesScenarios() ? scenarios : List.of(LargeScenario.values());
  }

  int records() {
    return Math.toIntExact(megabytes * 1_000_000L / RECORD_BYTES);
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
