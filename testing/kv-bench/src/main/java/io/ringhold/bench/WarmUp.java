package io.ringhold.bench;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutionException;

/// Benchmarks JVM warm-up: a new cluster's throughput after its first seconds of load, and warm.
///
/// @param initial the mean rate from the end of the filling until `early` is measured
record WarmUp(String store, double initial, double early, double warm) implements Finding {
  private static final Duration LOADED = Duration.ofSeconds(30);
  private static final Duration SETTLING = Duration.ofSeconds(2);
  private static final Duration MEASURED = Duration.ofSeconds(5);
  private static final int AT_ONCE = 64;

  /// The first of the two measurements.
  record Early(Subject subject, Records records, double initial, double rate) {
    WarmUp besideNow() throws InterruptedException, ExecutionException {
      return new WarmUp(subject.name(), initial, rate, rateAfter(SETTLING, subject, records));
    }
  }

  /// Must follow the filling at once: in a pause the compilers would catch up.
  ///
  /// @param filling how long that took; it counts as load
  static Early begin(Subject subject, Records records, Duration filling)
      throws InterruptedException, ExecutionException {
    if (filling.compareTo(LOADED) > 0) {
      System.err.printf(
          "bench: filling %s took %d s, so its warm-up is measured late%n",
          subject.name(), filling.toSeconds());
    }
    double initial =
        new Load(subject, Workload.MIX, records)
            .run(AT_ONCE, Duration.ZERO, LOADED.minus(filling))
            .operationsPerSecond();
    return new Early(subject, records, initial, rateAfter(Duration.ZERO, subject, records));
  }

  private static double rateAfter(Duration load, Subject subject, Records records)
      throws InterruptedException, ExecutionException {
    return new Load(subject, Workload.MIX, records)
        .run(AT_ONCE, load, MEASURED)
        .operationsPerSecond();
  }

  @Override
  public String line() {
    return String.format(
        Locale.ROOT,
        "warmup    %-9s %.0f %% of the warm rate after %d s of load (goal 80 %%): %,.0f of %,.0f ops/s, mix at %d; %,.0f ops/s until then",
        store,
        100 * early / warm,
        LOADED.toSeconds(),
        early,
        warm,
        AT_ONCE,
        initial);
  }

  @Override
  public String json() {
    return String.format(
        Locale.ROOT,
        "{\"store\":\"%s\",\"workload\":\"warmup\",\"initial_operations_per_second\":%.1f,\"early_operations_per_second\":%.1f,\"operations_per_second\":%.1f}",
        store,
        initial,
        early,
        warm);
  }
}
