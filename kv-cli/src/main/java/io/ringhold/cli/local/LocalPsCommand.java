package io.ringhold.cli.local;

import io.ringhold.cli.display.Table;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;

@Command(name = "ps", header = "Shows the nodes' processes.")
final class LocalPsCommand extends LocalSubcommand {

  LocalPsCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    ClusterDirectory directory = data.directory(console);
    Cluster cluster = directory.read();
    if (output.json()) {
      console.line(json(directory, cluster));
    } else {
      console.line("cluster in " + directory.path());
      print(directory, cluster);
    }
    return ExitCode.OK;
  }

  private void print(ClusterDirectory directory, Cluster cluster) {
    var table =
        new Table("NODE", "STATE", "PID", "GRPC", "RAFT", "HTTP", "MANAGEMENT", "UPTIME", "MEMORY");
    for (Cluster.Node node : cluster.nodes()) {
      NodeProcess process = node.process();
      boolean running = node.isRunning();
      table.line(
          node.name(),
          needsRestart(directory, node) ? "needs restart" : state(cluster, node),
          running && process != null ? process.pid() : "",
          cluster.grpcPort(node),
          cluster.raftPort(node),
          cluster.httpPort(node),
          cluster.managementPort(node),
          running && process != null ? Units.duration(process.uptime()) : "",
          running && process != null ? process.residentBytes().map(Units::bytes).orElse("") : "");
    }
    table.printTo(console);
  }

  private static String state(Cluster cluster, Cluster.Node node) {
    if (node.isRunning()) {
      return Health.of(cluster, node) == Health.READY ? "ready" : "not ready";
    }
    if (node.process() != null && Servers.portInUse(cluster, node).isPresent()) {
      return "port in use"; // by whom is not known
    }
    return node.isCrashed() ? "crashed" : "stopped";
  }

  /// Whether a node has exited in order to be restarted. In JSON its state is still `crashed`,
  /// because released scripts wait for that.
  private static boolean needsRestart(ClusterDirectory directory, Cluster.Node node) {
    return node.isCrashed() && new ServerLog(directory.logOf(node)).asksForRestart();
  }

  static Json json(ClusterDirectory directory, Cluster cluster) {
    return Json.object()
        .with("data", directory.path().toString())
        .with("endpoints", Json.texts(cluster.endpoints()))
        .with("nodes", Json.array(cluster.nodes(), node -> json(directory, cluster, node)));
  }

  private static Json json(ClusterDirectory directory, Cluster cluster, Cluster.Node node) {
    Json.Struct json = Json.object().with("node", node.name()).with("state", state(cluster, node));
    if (needsRestart(directory, node)) {
      json.with("needs_restart", true);
    }
    NodeProcess process = node.process();
    if (node.isRunning() && process != null) {
      json.with("pid", process.pid()).with("uptime_millis", process.uptime().toMillis());
      process.residentBytes().ifPresent(bytes -> json.with("resident_bytes", bytes));
    }
    return json.with("grpc_port", cluster.grpcPort(node))
        .with("raft_port", cluster.raftPort(node))
        .with("http_port", cluster.httpPort(node))
        .with("management_port", cluster.managementPort(node))
        .with("log", directory.logOf(node).toString());
  }
}
