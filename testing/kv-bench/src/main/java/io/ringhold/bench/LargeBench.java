package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalInt;
import java.util.function.Consumer;

/// The part `large`: loads a cluster once, and gives each scenario a running copy of it.
/// `docs/internals/benchmarks.md` describes the method.
final class LargeBench {
  private static final int CALLERS = 256;
  private static final int GROWN_NODES = 6;
  private static final int SMALL_RECORDS = 20_000;
  private static final int SMALL_VALUE_BYTES = 16;

  /// The lowest expected write rate of the initial data load, from which its timeout follows.
  private static final int RECORDS_PER_SECOND_MIN = 1_000;

  /// The file with the number of preloaded records. It is written last, to mark a complete load.
  private static final String RECORD_COUNT_FILE = "bench-records";

  private final BenchOptions general;
  private final LargeOptions options;
  private final Servers servers;
  private final Consumer<Finding> print;
  private final Path logs;
  private final Path loaded;
  private boolean passed = true;

  LargeBench(BenchOptions general, LargeOptions options, Servers servers, Consumer<Finding> print) {
    this.general = general;
    this.options = options;
    this.servers = servers;
    this.print = print;
    logs = general.data().resolve("large-logs").resolve(servers.directory().getFileName());
    loaded = options.loaded == null ? servers.directory().resolve("loaded") : options.loaded;
  }

  /// Runs the large-data scenarios, and returns whether each of them stayed within its limits.
  boolean run() throws IOException, InterruptedException {
    GoCallers.build(general.home);
    Files.createDirectories(logs);
    System.err.println("bench: the logs of the nodes are in " + logs);
    if (options.scenarios().stream().anyMatch(scenario -> scenario != LargeScenario.ENTRIES)
        && !isLoaded()) {
      load();
    }
    Deque<LargeScenario> left = new ArrayDeque<>(options.scenarios());
    for (int number = 1; !left.isEmpty(); number++) {
      runOnOneCluster(number + "-" + left.getFirst(), left);
    }
    return passed;
  }

  private boolean isLoaded() throws IOException {
    Path count = loaded.resolve(RECORD_COUNT_FILE);
    if (Files.exists(count)
        && Files.readString(count).equals(Integer.toString(options.records()))) {
      return true;
    }
    try (var files = Files.list(Files.createDirectories(loaded))) {
      if (files.findAny().isPresent()) {
        throw new IOException(
            "%s holds something other than a complete load of %d records, and was not changed. Pass the --megabytes that it was loaded with, or an empty directory"
                .formatted(loaded, options.records()));
      }
    }
    return false;
  }

  private void load() throws IOException, InterruptedException {
    int records = options.records();
    RingholdCluster cluster = start("load");
    try (var writers =
            GoCallers.scattered(
                general.home, cluster.endpoints(), records, LargeOptions.VALUE_BYTES);
        var monitor = new ClusterMonitor("load", cluster, writers, logs)) {
      writers.startFill(CALLERS);
      monitor.await(
          records + " records",
          options.giveUp().plusSeconds(records / RECORDS_PER_SECOND_MIN),
          () -> monitor.writes().succeeded() >= records);
      monitor.await("a whole cluster", options.giveUp(), cluster::isWholeAndSettled);
    }
    cluster.down();
    ClusterFiles.copy(cluster.directory(), loaded);
    Files.writeString(loaded.resolve(RECORD_COUNT_FILE), Integer.toString(records));
    ClusterFiles.delete(cluster.directory());
  }

  /// Starts a cluster, and takes scenarios from `left` and runs them while it remains reusable.
  private void runOnOneCluster(String name, Deque<LargeScenario> left)
      throws IOException, InterruptedException {
    boolean isSmall = left.getFirst() == LargeScenario.ENTRIES;
    if (!isSmall) {
      ClusterFiles.copy(loaded, servers.directory().resolve(name));
    }
    int records = isSmall ? SMALL_RECORDS : options.records();
    int valueBytes = isSmall ? SMALL_VALUE_BYTES : LargeOptions.VALUE_BYTES;
    RingholdCluster cluster = start(name);
    try (var writers =
        GoCallers.scattered(general.home, cluster.endpoints(), records, valueBytes)) {
      writers.startPuts(isSmall ? 1 : CALLERS);
      try (var monitor = new ClusterMonitor("warm-up", cluster, writers, logs)) {
        monitor.sleep(options.baseline().multipliedBy(2));
      }
      LargeResult result;
      do {
        result = measure(left.removeFirst(), cluster, writers, Records.KEY_BYTES + valueBytes);
        print.accept(result);
        passed &= result.passed();
      } while (result.failure().isEmpty()
          && result.scenario().leavesClusterReusable()
          && !left.isEmpty()
          && left.getFirst() != LargeScenario.ENTRIES);
    } finally {
      ClusterFiles.keepLogs(cluster.directory(), GROWN_NODES, logs);
    }
    cluster.down();
    ClusterFiles.delete(cluster.directory());
  }

  private LargeResult measure(
      LargeScenario scenario, RingholdCluster cluster, GoCallers writers, int recordBytes)
      throws IOException, InterruptedException {
    double rateBefore;
    try (var monitor = new ClusterMonitor("before " + scenario, cluster, writers, logs)) {
      monitor.await("a whole cluster", options.giveUp(), cluster::isWholeAndSettled);
      ClusterMonitor.Writes first = monitor.writes();
      monitor.sleep(options.baseline());
      rateBefore = monitor.writes().rateSince(first);
    }
    try (var monitor = new ClusterMonitor(scenario.toString(), cluster, writers, logs)) {
      return new LargeTrial(options, cluster, monitor).run(scenario, rateBefore, recordBytes);
    }
  }

  private RingholdCluster start(String name) throws IOException, InterruptedException {
    var setup =
        new RingholdCluster.Setup(
            RingholdCluster.NODES, GROWN_NODES, OptionalInt.empty(), general.serverFlags);
    try {
      var cluster = new RingholdCluster(name, general.home, setup, servers);
      cluster.awaitWhole();
      return cluster;
    } finally {
      ClusterFiles.keepLogs(servers.directory().resolve(name), GROWN_NODES, logs);
    }
  }
}
