package io.ringhold.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;

/// Starts the clusters of the part `large` with the servers of one checkout. It loads each data set
/// once, and gives each scenario a running copy of it.
final class LargeClusters {
  static final int WRITERS = 256;

  private static final int GROWN_NODES = 6;

  private final String store;
  private final Path home;
  private final BenchOptions general;
  private final LargeOptions options;
  private final Servers servers;
  private final Path logs;
  private final Path loaded;
  private int started;

  /// @param store the name of the checkout in the report
  /// @param home the root of the checkout
  LargeClusters(
      String store, Path home, BenchOptions general, LargeOptions options, Servers servers)
      throws IOException {
    this.store = store;
    this.home = home;
    this.general = general;
    this.options = options;
    this.servers = servers;
    logs =
        Files.createDirectories(
            general.data().resolve("large-logs").resolve(servers.directory().getFileName()));
    Path root = options.loaded == null ? servers.directory().resolve("loaded") : options.loaded;
    loaded = root.resolve(store);
  }

  String store() {
    return store;
  }

  Path logs() {
    return logs;
  }

  GoCallers callers(RingholdCluster cluster, Dataset data, int clients) throws IOException {
    return GoCallers.scattered(general.home, cluster.endpoints(), data, clients);
  }

  /// Loads a data set into a new cluster, stops it, and saves its files for [#startLoaded]. It
  /// returns how much the first node's storage engine wrote for the load.
  TableWrites load(Dataset data) throws IOException, InterruptedException {
    RingholdCluster cluster = startEmpty("load", data);
    TableWrites writes;
    try (var writers = callers(cluster, data, 1)) {
      writers.startFill(WRITERS);
      writes = TableWrites.measure(store + " load", cluster, writers, data, options.giveUp(), logs);
    }
    cluster.down();
    // Only a complete copy gets the name that startLoaded looks for.
    Path kept = loaded.resolve(data.name());
    Path partial = loaded.resolve(data.name() + ".part");
    ClusterFiles.delete(partial);
    ClusterFiles.copy(cluster.directory(), partial);
    ClusterFiles.delete(kept);
    Files.move(partial, kept);
    ClusterFiles.delete(cluster.directory());
    return writes;
  }

  RingholdCluster startEmpty(String label, Dataset data) throws IOException, InterruptedException {
    return startEmpty(label, data, "");
  }

  /// @param jvmFlags further flags of the servers' JVMs, which `--server-flags` overrides
  RingholdCluster startEmpty(String label, Dataset data, String jvmFlags)
      throws IOException, InterruptedException {
    return start(nextName(label), data, jvmFlags, Map.of());
  }

  /// Starts a copy of the saved cluster with this data set. If none is saved, it calls [#load].
  ///
  /// @param variables further environment variables of the servers
  RingholdCluster startLoaded(String label, Dataset data, Map<String, String> variables)
      throws IOException, InterruptedException {
    Path kept = loaded.resolve(data.name());
    if (!Files.exists(kept)) {
      var _ = load(data);
    }
    String name = nextName(label);
    ClusterFiles.copy(kept, servers.directory().resolve(name));
    return start(name, data, "", variables);
  }

  private String nextName(String label) {
    return store + "-" + ++started + "-" + label;
  }

  private RingholdCluster start(
      String name, Dataset data, String jvmFlags, Map<String, String> variables)
      throws IOException, InterruptedException {
    var setup =
        new RingholdCluster.Setup(
            data.nodes(),
            GROWN_NODES,
            OptionalInt.empty(),
            (jvmFlags + " " + general.serverFlags).strip(),
            variables);
    try {
      var cluster = new RingholdCluster(name, home, setup, servers);
      cluster.awaitWhole();
      return cluster;
    } finally {
      ClusterFiles.keepLogs(servers.directory().resolve(name), logs);
    }
  }

  void remove(RingholdCluster cluster) throws IOException, InterruptedException {
    ClusterFiles.keepLogs(cluster.directory(), logs);
    cluster.down();
    ClusterFiles.delete(cluster.directory());
  }
}
