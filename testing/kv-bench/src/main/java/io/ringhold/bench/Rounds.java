package io.ringhold.bench;

import io.ringhold.client.IndeterminateException;
import io.ringhold.client.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntConsumer;

/// Benchmarks the stores in alternating rounds for each [Cell].
///
/// @param rounds how often each store gets its turn in a cell; the run with the median throughput
///   counts
record Rounds(
    List<Subject> subjects, Records records, int rounds, Duration warmUp, Duration measured) {
  private static final int FILLING_AT_ONCE = 128;

  /// The numbers of outstanding requests that the JIT warm-up alternates. Some code runs only once
  /// for each log entry, and one request at a time makes the most entries.
  static final List<Integer> PRIMING_AT_ONCE = List.of(64, 1);

  private static final Duration PRIMING_RUN_MAX = Duration.ofSeconds(3);

  /// The JVMs count as warm when compiling takes less than this share of a processor.
  static final double COMPILING_MAX = 0.1;

  static void fill(Subject subject, Records records)
      throws InterruptedException, ExecutionException {
    forEach(
        records.count(),
        number ->
            putUntilDone(subject, records.key(number), records.value(ThreadLocalRandom.current())));
  }

  void openAccounts(Subject subject) throws InterruptedException, ExecutionException {
    byte[] balance = Accounts.value(Accounts.OPENING_BALANCE);
    forEach(Accounts.COUNT, number -> putUntilDone(subject, Accounts.key(number), balance));
  }

  static void forEach(int count, IntConsumer put) throws InterruptedException, ExecutionException {
    var threads = Thread.ofVirtual().factory();
    try (var writers = Executors.newFixedThreadPool(FILLING_AT_ONCE, threads)) {
      var writes = new ArrayList<Future<?>>();
      for (int i = 0; i < count; i++) {
        int number = i;
        writes.add(writers.submit(() -> put.accept(number)));
      }
      for (var write : writes) {
        write.get();
      }
    }
  }

  /// Repeats a put that has timed out, and says so. New servers share the machine with the
  /// compilers of those before them, so their first puts can take longer than a client's deadline.
  private static void putUntilDone(Subject subject, byte[] key, byte[] value) {
    long end = System.nanoTime() + Cluster.TIMEOUT.toNanos();
    while (true) {
      try {
        subject.store().put(key, value);
        return;
      } catch (IndeterminateException | UnavailableException e) {
        if (end - System.nanoTime() < 0) {
          throw e;
        }
        System.err.println("bench: a put before the rounds is repeated: " + e.getMessage());
      }
    }
  }

  /// Runs the workloads unmeasured until the JIT compilers of servers and clients are nearly idle.
  ///
  /// @param atMost the longest time of load on each store
  void prime(List<Cell> cells, Duration atMost) throws InterruptedException, ExecutionException {
    if (cells.isEmpty()) {
      return;
    }
    List<Long> pids =
        subjects.stream().flatMap(subject -> subject.pids().stream()).distinct().toList();
    long turns = Math.ceilDiv(atMost.toNanos(), PRIMING_RUN_MAX.toNanos() * cells.size());
    for (long turn = 0; turn < turns; turn++) {
      long began = System.nanoTime();
      long before = CpuTime.ofCompilers(pids);
      for (Cell cell : cells) {
        for (Subject subject : subjects) {
          // etcd compiles nothing, so one turn for its clients is enough.
          if (turn == 0 || !subject.name().equals(EtcdCluster.NAME)) {
            new Load(subject, cell, records)
                .run(Duration.ZERO, atMost.dividedBy(turns * cells.size()));
          }
        }
      }
      double processors = (CpuTime.ofCompilers(pids) - before) * 1e3 / (System.nanoTime() - began);
      if (processors < COMPILING_MAX) {
        return;
      }
    }
    System.err.println("bench: the compilers are still busy; the first cells may be too slow");
  }

  /// Measures each workload and concurrency on all stores, and prints the table.
  ///
  /// @param shape describes a record in the table's title
  void printTable(String shape, List<Cell> cells, boolean json)
      throws InterruptedException, ExecutionException {
    if (!json) {
      System.out.printf(
          Locale.ROOT,
          "%d processors; %s, %,d records; median of %d runs of %.1f s%n%n",
          Runtime.getRuntime().availableProcessors(),
          shape,
          records.count(),
          rounds,
          measured.toNanos() / 1e9);
      System.out.println(Report.head(subjects.stream().map(Subject::name).toList()));
    }
    for (Measured result : run(cells)) {
      System.out.println(json ? Report.json(result.row()) : Report.line(result.row()));
      result.ratios().forEach(ratio -> System.out.println(json ? ratio.json() : ratio.line()));
    }
  }

  record Measured(Report.Row row, List<PairedRatio> ratios) {}

  /// Runs all cells in each round, so that reads meet varying numbers of SSTables. That number
  /// affects their speed, and only writes change it.
  List<Measured> run(List<Cell> cells) throws InterruptedException, ExecutionException {
    Map<Cell, Map<String, List<Figures>>> runs = new LinkedHashMap<>();
    for (int round = 0; round < rounds; round++) {
      System.err.printf("bench: round %d of %d%n", round + 1, rounds);
      for (Cell cell : cells) {
        var ofCell = runs.computeIfAbsent(cell, _ -> new LinkedHashMap<>());
        // The order rotates, as the first store competes with the background work of the last cell.
        for (int i = 0; i < subjects.size(); i++) {
          Subject subject = subjects.get((round + i) % subjects.size());
          var figures = new Load(subject, cell, records).run(warmUp, measured);
          ofCell.computeIfAbsent(subject.name(), _ -> new ArrayList<>()).add(figures);
        }
      }
    }
    return runs.entrySet().stream().map(cell -> summarize(cell.getKey(), cell.getValue())).toList();
  }

  private Measured summarize(Cell cell, Map<String, List<Figures>> runs) {
    Map<String, Figures> medians = new LinkedHashMap<>();
    runs.forEach((store, figures) -> medians.put(store, median(figures)));
    return new Measured(new Report.Row(cell, medians), ratios(cell, runs));
  }

  private List<PairedRatio> ratios(Cell cell, Map<String, List<Figures>> runs) {
    if (rounds < PairedRatio.ROUNDS_MIN) {
      return List.of();
    }
    List<Figures> first = runs.values().iterator().next();
    return runs.entrySet().stream()
        .skip(1)
        .map(other -> PairedRatio.of(cell, other.getKey(), first, other.getValue()))
        .toList();
  }

  /// Sleeps without sending load, and returns how many processors each store's servers used
  /// meanwhile. Stores whose process ids are unknown are left out.
  Map<String, Double> idle(Duration time) throws InterruptedException {
    List<OptionalLong> before = cpuMicros();
    Thread.sleep(time);
    List<OptionalLong> after = cpuMicros();
    Map<String, Double> processors = new LinkedHashMap<>();
    for (int i = 0; i < subjects.size(); i++) {
      if (before.get(i).isPresent() && after.get(i).isPresent()) {
        long micros = after.get(i).getAsLong() - before.get(i).getAsLong();
        processors.put(subjects.get(i).name(), micros * 1e3 / time.toNanos());
      }
    }
    return processors;
  }

  private List<OptionalLong> cpuMicros() {
    return subjects.stream().map(subject -> CpuTime.of(subject.pids())).toList();
  }

  /// Returns the run with the median throughput, but with the error count summed over all runs.
  static Figures median(List<Figures> runs) {
    Figures median = PairedRounds.medianRound(runs, Figures::operationsPerSecond);
    return new Figures(
        median.operationsPerSecond(),
        median.p50Micros(),
        median.p99Micros(),
        median.cpuMicros(),
        median.busiestCpuMicros(),
        median.switches(),
        runs.stream().mapToLong(Figures::errors).sum());
  }
}
