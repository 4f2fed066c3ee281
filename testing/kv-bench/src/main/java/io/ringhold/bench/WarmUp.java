package io.ringhold.bench;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.ExecutionException;

/// Benchmarks JVM warm-up: a new cluster's throughput after its first seconds of load, and warm.
///
/// @param initial the mean rate from the end of the filling until `early` is measured
/// @param operations the number of operations until `early` is measured, with the filling
record WarmUp(String store, Cell cell, long operations, double initial, double early, double warm)
    implements Finding {
  private static final Duration LOADED = Duration.ofSeconds(30);
  private static final Duration SETTLING = Duration.ofSeconds(2);
  private static final Duration MEASURED = Duration.ofSeconds(5);
  private static final int AT_ONCE = 64;

  /// The first of the two measurements.
  record Early(Load load, long operations, double initial, double rate) {
    WarmUp besideNow() throws InterruptedException, ExecutionException {
      double warm = load.run(SETTLING, MEASURED).operationsPerSecond();
      return new WarmUp(load.subject().name(), load.cell(), operations, initial, rate, warm);
    }
  }

  /// Writes the records, sends load until 30 s after the call, and then measures throughput. Call
  /// it right after the servers start, because in a pause their JIT compilers would catch up.
  static Early begin(Subject subject, Records records, int goClients)
      throws InterruptedException, ExecutionException {
    var cell = new Cell(Workload.MIX, AT_ONCE, goClients);
    long began = System.nanoTime();
    if (cell.isJava()) {
      Rounds.fill(subject, records);
    } else {
      // The Java client would be cold for the first store, and warm for the others.
      subject.goCallers().fill(cell);
    }
    Duration filling = Duration.ofNanos(System.nanoTime() - began);
    if (filling.compareTo(LOADED) > 0) {
      System.err.printf(
          "bench: filling %s took %d s, so its warm-up is measured late%n",
          subject.name(), filling.toSeconds());
    }
    var load = new Load(subject, cell, records);
    Duration rest = LOADED.minus(filling);
    double initial = load.run(Duration.ZERO, rest).operationsPerSecond();
    long operations = records.count() + Math.round(initial * Math.max(0, rest.toMillis()) / 1e3);
    return new Early(
        load, operations, initial, load.run(Duration.ZERO, MEASURED).operationsPerSecond());
  }

  @Override
  public String line() {
    return String.format(
        Locale.ROOT,
        "warmup    %-9s %.0f %% of the warm rate after %d s of load (goal 80 %%): %,.0f of %,.0f ops/s, %s at %d; %,.0f ops/s until then, %,d operations with the filling",
        store,
        100 * early / warm,
        LOADED.toSeconds(),
        early,
        warm,
        cell.label(),
        AT_ONCE,
        initial,
        operations);
  }

  @Override
  public String json() {
    return String.format(
        Locale.ROOT,
        "{\"store\":\"%s\",\"workload\":\"warmup\",\"initial_operations_per_second\":%.1f,\"early_operations_per_second\":%.1f,\"operations_per_second\":%.1f,\"initial_operations\":%d,\"go_clients\":%d}",
        store,
        initial,
        early,
        warm,
        operations,
        cell.goClients());
  }
}
