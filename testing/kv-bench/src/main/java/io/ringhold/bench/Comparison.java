package io.ringhold.bench;

import io.ringhold.bench.BenchOptions.Part;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/// Warms the stores once, and then runs the chosen parts of the benchmark on them.
record Comparison(
    BenchOptions options, Servers servers, Subjects subjects, Consumer<Finding> print) {
  private static final Duration IDLE = Duration.ofSeconds(20);

  void run() throws IOException, InterruptedException, ExecutionException {
    Rounds rounds = roundsOf(subjects.all());
    if (options.workloads().contains(Workload.TRANSFER)) {
      for (Subject subject : subjects.all()) {
        rounds.openAccounts(subject);
      }
    }
    List<Cell> priming = primingCells();
    rounds.prime(priming, options.prime());
    if (options.runs(Part.THROUGHPUT)) {
      measureThroughput(rounds);
    }
    for (WarmUp.Early early : subjects.earlyRates()) {
      servers.awaitIdleCompilers();
      print.accept(early.besideNow());
    }
    if (options.runs(Part.YCSB)) {
      Ycsb.run(
          roundsOf(
              subjects.all().stream().filter(one -> one.store() instanceof ValueStore).toList()),
          options.outstanding,
          priming.isEmpty() ? options.prime() : options.shortPrime(),
          options.json);
    }
    if (options.runs(Part.LOCKS)) {
      for (Cluster cluster : subjects.clusters()) {
        print.accept(Locks.of(cluster));
      }
    }
    for (Cluster cluster : subjects.clusters()) {
      if (options.runs(Part.SNAPSHOTS) && cluster instanceof RingholdCluster ringhold) {
        print.accept(SnapshotCost.of(ringhold, options));
      }
      stress(cluster);
    }
  }

  private Rounds roundsOf(List<Subject> stores) {
    return new Rounds(
        stores, options.records(), options.rounds, options.warmUp(), options.measured());
  }

  private List<Cell> primingCells() {
    var cells = new LinkedHashSet<Cell>();
    if (options.runs(Part.THROUGHPUT, Part.WARMUP)) {
      cells.addAll(Cell.all(options.workloads(), Rounds.PRIMING_AT_ONCE, options.goClients));
    }
    if (options.runs(Part.LOCKS, Part.FAILOVER, Part.ROLL, Part.OVERLOAD, Part.SNAPSHOTS)) {
      cells.addAll(Cell.ofJava(List.of(Workload.PUT), Rounds.PRIMING_AT_ONCE));
    }
    return List.copyOf(cells);
  }

  private void measureThroughput(Rounds rounds) throws InterruptedException, ExecutionException {
    String shape = "keys of " + Records.KEY_BYTES + " B, values of " + Records.VALUE_BYTES + " B";
    rounds.printTable(
        shape, Cell.all(options.workloads(), options.outstanding, options.goClients), options.json);
    servers.awaitIdleCompilers();
    var idle = rounds.idle(IDLE);
    System.out.println(options.json ? Report.idleJson(idle) : Report.idleLine(idle));
  }

  /// Runs the chosen overload, rolling restart and failover benchmarks, in this order. The first
  /// two compare with the throughput of warm JVMs, so they precede any restart.
  private void stress(Cluster cluster)
      throws IOException, InterruptedException, ExecutionException {
    if (options.runs(Part.OVERLOAD) && cluster instanceof RingholdCluster ringhold) {
      print.accept(Overload.of(ringhold, options.records()));
    }
    if (options.runs(Part.ROLL)) {
      servers.awaitIdleCompilers();
      print.accept(RollingRestart.of(cluster, options.records()));
    }
    if (options.runs(Part.FAILOVER)) {
      servers.awaitIdleCompilers();
      print.accept(Failover.of(cluster, options.records()));
    }
  }
}
