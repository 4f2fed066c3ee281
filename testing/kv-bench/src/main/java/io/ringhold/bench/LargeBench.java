package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/// The part `large`: runs its scenarios, and prints the result of each.
/// `docs/internals/benchmarks.md` describes the method.
final class LargeBench {
  private static final int MEGABYTES = 4_000;
  private static final Dataset SMALL = new Dataset(RingholdCluster.NODES, 20_000, 16, 0);

  private final BenchOptions general;
  private final LargeOptions options;
  private final Servers servers;
  private final Consumer<Finding> print;
  private final LargeClusters clusters;
  private boolean passed = true;

  LargeBench(BenchOptions general, LargeOptions options, Servers servers, Consumer<Finding> print)
      throws IOException {
    this.general = general;
    this.options = options;
    this.servers = servers;
    this.print = print;
    clusters = new LargeClusters("ringhold", general.home, general, options, servers);
  }

  /// Runs the large-data scenarios, and returns whether each of them stayed within its limits.
  boolean run() throws IOException, InterruptedException, ExecutionException {
    GoCallers.build(general.home);
    System.err.println("bench: the logs of the nodes are in " + clusters.logs());
    Deque<LargeScenario> left = new ArrayDeque<>(options.scenarios(LargeScenario.class));
    while (!left.isEmpty()) {
      runOnOneCluster(left);
    }
    if (!options.scenarios(DiskScenario.class).isEmpty()) {
      runOnDisks();
    }
    return passed;
  }

  /// Runs the disk scenarios, each first on the `--against` checkout if there is one. That
  /// checkout's results are printed, but do not affect the exit code.
  private void runOnDisks() throws IOException, InterruptedException, ExecutionException {
    var bench = new DiskBench(options, new DiskModel(general.home, servers.directory()));
    var checkouts = new ArrayList<LargeClusters>();
    for (Path home : general.others) {
      checkouts.add(new LargeClusters("other", home.toAbsolutePath(), general, options, servers));
    }
    checkouts.add(clusters);
    for (DiskScenario scenario : options.scenarios(DiskScenario.class)) {
      List<DiskResult> results = bench.run(scenario, checkouts);
      results.forEach(print);
      passed &= results.getLast().passed();
    }
  }

  /// Starts a cluster, runs scenarios from the head of `left` on it until one cannot reuse it, and
  /// deletes the cluster. The scenarios that ran are removed from `left`.
  private void runOnOneCluster(Deque<LargeScenario> left) throws IOException, InterruptedException {
    String label = left.getFirst().toString();
    boolean isSmall = left.getFirst() == LargeScenario.ENTRIES;
    Dataset data =
        isSmall
            ? SMALL
            : new Dataset(
                RingholdCluster.NODES, options.records(MEGABYTES), LargeOptions.VALUE_BYTES, 0);
    RingholdCluster cluster =
        isSmall ? clusters.startEmpty(label, data) : clusters.startLoaded(label, data, Map.of());
    try (var writers = clusters.callers(cluster, data, 1)) {
      writers.startPuts(isSmall ? 1 : LargeClusters.WRITERS);
      try (var monitor = new ClusterMonitor("warm-up", cluster, writers, clusters.logs())) {
        monitor.sleep(options.baseline().multipliedBy(2));
      }
      LargeResult result;
      do {
        result = measure(left.removeFirst(), cluster, writers, data.recordBytes());
        print.accept(result);
        passed &= result.passed();
      } while (result.failure().isEmpty()
          && result.scenario().leavesClusterReusable()
          && !left.isEmpty()
          && left.getFirst() != LargeScenario.ENTRIES);
    } finally {
      clusters.remove(cluster);
    }
  }

  private LargeResult measure(
      LargeScenario scenario, RingholdCluster cluster, GoCallers writers, int recordBytes)
      throws IOException, InterruptedException {
    double rateBefore;
    try (var monitor =
        new ClusterMonitor("before " + scenario, cluster, writers, clusters.logs())) {
      monitor.await("a whole cluster", options.giveUp(), cluster::isWholeAndSettled);
      ClusterMonitor.Writes first = monitor.writes();
      monitor.sleep(options.baseline());
      rateBefore = monitor.writes().rateSince(first);
    }
    try (var monitor = new ClusterMonitor(scenario.toString(), cluster, writers, clusters.logs())) {
      return new LargeTrial(options, cluster, monitor).run(scenario, rateBefore, recordBytes);
    }
  }
}
