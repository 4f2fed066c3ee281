package io.ringhold.cli.local;

import io.ringhold.cli.moves.Drain;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.connection.EpochRetry;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "remove",
    header = "Moves all replicas off a node, removes it from the cluster and stops it.",
    description = "Its directory stays, but the cluster never accepts that data again.")
final class LocalRemoveCommand extends LocalSubcommand {
  @Parameters(paramLabel = "N", description = "The number of the node, such as 2.")
  private String name = "";

  @Option(names = "--wipe", description = "Also delete its data.")
  private boolean wipe;

  LocalRemoveCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.existing(console);
    Cluster cluster = directory.read();
    var node = cluster.node(DataOption.node(name, cluster));
    try (var client = LocalClient.open(cluster)) {
      takeOut(client.admin(), node.name());
    }
    new Servers(directory, console).stop(node.number(), false);
    directory.update(now -> now.without(node.number()));
    if (wipe) {
      directory.wipe(node);
    }
    printResult(
        directory,
        "%s is stopped; %s"
            .formatted(
                node.name(),
                wipe ? "its data is deleted" : "its data stays in " + directory.dataOf(node)));
    return ExitCode.OK;
  }

  private void takeOut(KvAdmin admin, String node) throws InterruptedException {
    if (admin.cluster().known().member(node).isEmpty()) {
      say(node + " is no member of the cluster");
      return;
    }
    var drain = new Drain(console, admin, node);
    if (!drain.isUnderWay()) {
      EpochRetry.change(admin, epoch -> admin.drainNode(node, epoch));
    }
    say(node + " drains");
    drain.await(output.json());
    EpochRetry.change(admin, epoch -> admin.removeNode(node, epoch));
    say(node + " is removed from the cluster");
  }
}
