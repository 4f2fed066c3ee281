package io.ringhold.cli.local;

import io.ringhold.cli.display.Interruption;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "up",
    header = "Starts a cluster. Ctrl-C stops it.",
    description = {
      "Creates a cluster in DIR, or starts the one that is already there.",
      "Without --data, your first cluster goes into ~/.local/state/ringhold/local.",
      "Node i listens on P+i (gRPC), P+100+i (Raft), P+200+i (HTTP) and P+300+i (health and",
      "metrics), where P is the base port."
    })
final class LocalUpCommand extends LocalSubcommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);
  private static final int NODES = 3;
  private static final int BASE_PORT = 7400;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes, 1 to 9 (default: 3, or as many as the cluster in DIR has).")
  private @Nullable Integer nodes;

  @Option(
      names = "--base-port",
      paramLabel = "P",
      description = "The first port (default: 7400, or that of the cluster in DIR).")
  private @Nullable Integer basePort;

  @Option(
      names = "--detach",
      description = "Return when the cluster is ready. Stop it later with local down.")
  private boolean detach;

  LocalUpCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.orFirst(console);
    boolean isNew = !directory.holdsCluster();
    Cluster cluster = isNew ? wanted() : held(directory);
    var servers = new Servers(directory, console);
    servers.requireFreePorts(cluster, cluster.nodes());
    if (isNew) {
      directory.found(cluster);
    } else {
      directory.requireData(cluster);
    }
    LastCluster.remember(directory.path(), console.environment());
    try (var _ = Interruption.then(() -> stopAll(servers))) {
      start(cluster, directory, servers);
      if (output.json()) {
        console.line(LocalPsCommand.json(directory, directory.read()));
      } else {
        hints(cluster, isNew);
      }
      console.flush();
      if (!detach) {
        watch(directory, servers);
      }
    }
    return ExitCode.OK;
  }

  private Cluster wanted() {
    Cluster wanted =
        Cluster.of(nodes == null ? NODES : nodes, basePort == null ? BASE_PORT : basePort);
    if (wanted.nodes().isEmpty() || wanted.nodes().size() > Cluster.NODES_MAX) {
      throw Failure.usage("--nodes must be 1 to " + Cluster.NODES_MAX + ", not " + nodes);
    }
    if (wanted.basePort() < 1024 || wanted.basePort() > 65_000) {
      throw Failure.usage("--base-port must be 1024 to 65000, not " + basePort);
    }
    return wanted;
  }

  private Cluster held(ClusterDirectory directory) {
    Cluster held = directory.read();
    if (nodes != null && nodes != held.nodes().size()) {
      throw Failure.refused(
          "%s holds a cluster of %d nodes, not %d; omit --nodes or use another --data"
              .formatted(directory.path(), held.nodes().size(), nodes));
    }
    if (basePort != null && basePort != held.basePort()) {
      throw Failure.refused(
          "the cluster in %s was created with base port %d, not %d, which cannot change; omit --base-port or use another --data"
              .formatted(directory.path(), held.basePort(), basePort));
    }
    if (held.nodes().stream().anyMatch(Cluster.Node::isRunning)) {
      throw Failure.refused(
          "nodes of the cluster in "
              + directory.path()
              + " are already running. See them: kv local ps. Start the others: kv local start. Stop all: kv local down");
    }
    return held;
  }

  private void start(Cluster cluster, ClusterDirectory directory, Servers servers)
      throws InterruptedException {
    say(
        "starting %s nodes in %s (logs: node-*/log/server.log)"
            .formatted(cluster.nodes().size(), directory.path()));
    List<Integer> numbers = cluster.nodes().stream().map(Cluster.Node::number).toList();
    try {
      numbers.forEach(servers::start);
      servers.awaitReady(
          numbers,
          (node, health) ->
              say(
                  "  %s %s"
                      .formatted(
                          node.name(),
                          health == Health.WAITING
                              ? "waits for: " + console.command() + " node replace " + node.name()
                              : health.describe(node, console.command()))));
    } catch (Failure e) {
      endAll(servers);
      throw e;
    }
  }

  private void stopAll(Servers servers) {
    console.say("\nstopping all nodes; the data stays ...");
    try {
      if (endAll(servers)) {
        console.say("all nodes are stopped");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Stops all nodes. If one does not stop, this prints the error and returns false.
  private boolean endAll(Servers servers) throws InterruptedException {
    try {
      servers.stopAll();
      return true;
    } catch (Failure e) {
      console.say("kv: " + e.getMessage());
      return false;
    }
  }

  /// Prints each start and exit of a node until no node runs. It then throws if any has crashed.
  private void watch(ClusterDirectory directory, Servers servers) throws InterruptedException {
    List<Cluster.Node> nodes = directory.read().nodes();
    Set<Integer> running = nodes.stream().map(Cluster.Node::number).collect(Collectors.toSet());
    while (!running.isEmpty() && !servers.isStopping()) {
      nodes = directory.read().nodes();
      for (Cluster.Node node : nodes) {
        if (node.isRunning() && running.add(node.number())) {
          say(node.name() + " runs");
        } else if (!node.isRunning() && running.remove(node.number()) && !servers.isStopping()) {
          String how =
              new ServerLog(directory.logOf(node)).asksForRestart() ? " exited: " : " died: ";
          say(node.name() + (node.isCrashed() ? how + servers.exitReason(node) : " was stopped"));
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
    if (servers.isStopping()) {
      Thread.currentThread().join(); // until the end of the process, which is under way
    }
    if (nodes.stream().anyMatch(Cluster.Node::isCrashed)) {
      throw Failure.unavailable("no node is running any more");
    }
  }

  private void hints(Cluster cluster, boolean isNew) {
    String kv = console.command();
    console.line("");
    // The directory does not know a number that was set with `kv replication`.
    String copies = isNew ? ", each key on %d of them".formatted(cluster.replication()) : "";
    console.line("Ringhold is up: %d nodes%s.".formatted(cluster.nodes().size(), copies));
    for (Cluster.Node node : cluster.nodes()) {
      console.line(
          "  %s  gRPC %s:%d  health and metrics http://%s:%d/q/health /q/metrics"
              .formatted(
                  node.name(),
                  cluster.host(),
                  cluster.grpcPort(node),
                  cluster.host(),
                  cluster.managementPort(node)));
    }
    console.line("");
    console.line(
        "Console and HTTP API: http://%s:%d"
            .formatted(cluster.host(), cluster.httpPort(cluster.nodes().getFirst())));
    console.line("");
    console.line(detach ? "Try:" : "Try in another terminal:");
    console.line("  " + kv + " put hello world");
    console.line("  " + kv + " get hello");
    console.line("  " + kv + " scan --limit 5");
    console.line("  " + kv + " status");
    int last = cluster.nodes().getLast().number();
    if (cluster.nodes().size() > 2) {
      console.line("  " + kv + " local stop " + last + " --kill    # like a crash");
      console.line("  " + kv + " get hello              # nothing is lost");
      console.line("  " + kv + " local start " + last);
    }
    console.line("  " + kv + " digest                 # compares all replicas");
    console.line("  " + kv + " local add              # adds a node");
    console.line("");
    console.line((detach ? kv + " local down" : "Ctrl-C") + " stops the cluster; its data stays.");
  }
}
