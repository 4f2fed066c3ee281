package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "wipe",
    header = "Kills a node and deletes its data, like the loss of a machine.",
    description = {
      "For experiments. Data that only this node held is lost. To bring the node back with an empty",
      "disk, use local start and then node replace."
    })
final class LocalWipeCommand extends LocalSubcommand {
  @Parameters(paramLabel = "N", description = "The number of the node, such as 2.")
  private String name = "";

  LocalWipeCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.existing(console);
    Cluster cluster = directory.read();
    var node = cluster.node(DataOption.node(name, cluster));
    new Servers(directory, console).stop(node.number(), true);
    directory.wipe(node);
    printResult(
        directory,
        node.name() + " is killed and its disk is empty. To replace it:",
        "  " + console.command() + " local start " + node.number(),
        "  " + console.command() + " node replace " + node.name());
    return ExitCode.OK;
  }
}
