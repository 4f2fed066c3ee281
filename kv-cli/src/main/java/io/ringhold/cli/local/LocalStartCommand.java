package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `kv local start`: starts stopped nodes of a cluster on this machine.
@Command(
    name = "start",
    header = "Starts nodes that are not running.",
    description = {
      "Waits until the nodes are ready. No node is ready before a majority of them is running, so",
      "until then this command only waits until the nodes run. A node with an empty disk is ready",
      "only after node replace."
    })
final class LocalStartCommand extends LocalSubcommand {
  @Parameters(
      paramLabel = "N",
      arity = "0..*",
      description = "Numbers of nodes, such as 2 (default: all that are not running).")
  private List<String> nodes = List.of();

  LocalStartCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.existing(console);
    Cluster cluster = directory.read();
    List<Integer> numbers =
        nodes.isEmpty()
            ? cluster.nodes().stream()
                .filter(node -> !node.isRunning())
                .map(Cluster.Node::number)
                .toList()
            : nodes.stream().map(name -> DataOption.node(name, cluster)).toList();
    directory.requireData(cluster);
    var servers = new Servers(directory, console);
    numbers.forEach(servers::start);
    servers.awaitReady(
        numbers,
        (node, health) -> say(node.name() + " " + health.describe(node, console.command())));
    printResult(directory);
    return ExitCode.OK;
  }
}
