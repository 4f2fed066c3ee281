package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The benchmark `scaling`, which measures the capacity of clusters of several sizes.
///
/// More processes on the same processors make each operation cost more. So each size has a control:
/// independent clusters of three nodes, with about as many nodes in all. The cluster and its
/// control take turns in short rounds, because the speed of a machine drifts. With `--against`, the
/// control is a cluster of the same size from another checkout.
final class Scaling {
  static final List<Workload> WORKLOADS = List.of(Workload.PUT, Workload.GET);

  private static final Duration PRIMING_TURN = Duration.ofSeconds(2);

  /// The settings that the benchmark's general options give for the part `scaling`.
  ///
  /// @param shards the shard count of the measured clusters; the control has default settings
  /// @param against another checkout, whose cluster of the same size replaces the control
  /// @param prime the longest warm-up of a cluster, for all clients and workloads together
  record Settings(
      List<Workload> workloads,
      Records records,
      OptionalInt shards,
      String serverFlags,
      Optional<Path> against,
      Duration prime,
      int rounds,
      Duration warmUp,
      Duration measured) {
    Settings {
      if (!WORKLOADS.containsAll(workloads)) {
        throw new IllegalArgumentException("scaling measures only the workloads PUT and GET");
      }
      if (rounds < 1 || !measured.isPositive()) {
        throw new IllegalArgumentException("--rounds and --seconds must be more than 0");
      }
    }
  }

  private final Path home;
  private final Servers servers;
  private final ScalingOptions options;
  private final Settings settings;
  private final Consumer<Finding> print;
  private final List<ScalingRow> rows = new ArrayList<>();

  Scaling(
      Path home,
      Servers servers,
      ScalingOptions options,
      Settings settings,
      Consumer<Finding> print) {
    this.home = home;
    this.servers = servers;
    this.options = options;
    this.settings = settings;
    this.print = print;
  }

  void run() throws IOException, InterruptedException, ExecutionException {
    Path target = Files.createDirectories(home.resolve("testing/kv-bench/target"));
    if (options.clients.contains(Callers.Client.GO)) {
      GoCallers.build(home);
    }
    for (int nodes : options.nodes.stream().distinct().sorted().toList()) {
      // A control that has served a smaller size would be warmer than the measured cluster.
      List<RingholdCluster> started = new ArrayList<>();
      try {
        measureSize(nodes, started);
      } finally {
        started.forEach(RingholdCluster::discard);
      }
      if (settings.against().isEmpty()) {
        writeFiles(target);
      }
    }
  }

  /// Writes the rows so far, and their plot beside independent clusters of three nodes.
  private void writeFiles(Path target) throws IOException {
    Files.writeString(
        target.resolve("scaling.json"),
        rows.stream().map(ScalingRow::json).collect(Collectors.joining(",\n", "[\n", "\n]\n")));
    Files.writeString(target.resolve("scaling.svg"), ScalingPlot.of(rows));
    System.err.println("bench: scaling.json and scaling.svg are in " + target);
  }

  /// Starts the clusters of one size, adds each to `started`, and measures them.
  private void measureSize(int nodes, List<RingholdCluster> started)
      throws IOException, InterruptedException, ExecutionException {
    // The measured cluster starts before its controls. If they were already running, they would
    // take so much processor time that nine nodes could miss the deadline of `kv local up`.
    started.add(start("cluster-of-" + nodes, home, nodes, settings.shards()));
    boolean isOwnControl = nodes == RingholdCluster.NODES && settings.shards().isEmpty();
    if (settings.against().orElse(null) instanceof Path other) {
      started.add(start("other-of-" + nodes, other, nodes, settings.shards()));
    } else if (!options.withoutControl && !isOwnControl) {
      for (int i = 0; i < Math.round((double) nodes / RingholdCluster.NODES); i++) {
        String name = "control-%d-of-%d".formatted(i, nodes);
        started.add(start(name, home, RingholdCluster.NODES, OptionalInt.empty()));
      }
    }
    compare(started.getFirst(), started.subList(1, started.size()));
  }

  private RingholdCluster start(String name, Path checkout, int nodes, OptionalInt shards)
      throws IOException, InterruptedException, ExecutionException {
    int founders = options.isGrown(nodes) ? RingholdCluster.NODES : nodes;
    String flags = CpuTime.WithoutCompilers.JVM_FLAG + " " + settings.serverFlags();
    var cluster =
        new RingholdCluster(
            name, checkout, new RingholdCluster.Setup(founders, nodes, shards, flags), servers);
    cluster.awaitWhole();
    Rounds.fill(cluster.subject(), settings.records());
    cluster.grow();
    return cluster;
  }

  private void compare(RingholdCluster cluster, List<RingholdCluster> control)
      throws IOException, InterruptedException, ExecutionException {
    cluster.awaitBalance();
    for (RingholdCluster one : control) {
      one.awaitBalance();
    }
    for (Callers.Client client : options.clients) {
      List<LoadedClusters> sides = new ArrayList<>();
      try {
        sides.add(connect(client, List.of(cluster)));
        if (!control.isEmpty()) {
          sides.add(connect(client, control));
        }
        for (Workload workload : settings.workloads()) {
          List<ScalingFigures> figures = alternate(sides, workload);
          var row =
              new ScalingRow(
                  client,
                  workload,
                  options.isGrown(cluster.size()),
                  figures.getFirst(),
                  figures.stream().skip(1).findFirst());
          rows.add(row);
          print.accept(row);
        }
      } finally {
        sides.forEach(LoadedClusters::close);
      }
    }
  }

  private LoadedClusters connect(Callers.Client client, List<RingholdCluster> clusters)
      throws IOException {
    Records records = settings.records();
    return new LoadedClusters(
        clusters,
        switch (client) {
          case JAVA -> new JavaCallers(RingholdStore::new, clusters, records, options.callers);
          case GRPC -> new JavaCallers(GrpcStore::new, clusters, records, options.callers);
          case GO -> GoCallers.perNode(home, clusters, records, options.callers);
        });
  }

  private List<ScalingFigures> alternate(List<LoadedClusters> sides, Workload workload)
      throws IOException, InterruptedException, ExecutionException {
    List<LoadedClusters.Measurement> measurements = new ArrayList<>();
    prime(sides, workload);
    for (LoadedClusters side : sides) {
      measurements.add(side.measure(workload));
    }
    for (int round = 0; round < settings.rounds(); round++) {
      // The order changes, so that a steady drift favours neither side.
      for (var measurement : round % 2 == 0 ? measurements : measurements.reversed()) {
        measurement.round(settings.warmUp(), settings.measured());
      }
    }
    List<ScalingFigures> figures = new ArrayList<>();
    for (var measurement : measurements) {
      figures.add(measurement.figures());
    }
    return figures;
  }

  /// Warms the sides up in turns, and all for equally long, so that none begins with an advantage.
  private void prime(List<LoadedClusters> sides, Workload workload)
      throws IOException, InterruptedException, ExecutionException {
    long turns =
        settings.prime().dividedBy(PRIMING_TURN)
            / options.clients.size()
            / settings.workloads().size();
    for (long turn = 0; turn < turns; turn++) {
      boolean areWarm = true;
      for (LoadedClusters side : turn % 2 == 0 ? sides : sides.reversed()) {
        areWarm &= side.prime(workload, PRIMING_TURN);
      }
      if (areWarm) {
        return;
      }
    }
    System.err.println(
        "bench: the compilers are still busy; the next row may need a longer --prime");
  }
}
