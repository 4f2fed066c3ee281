package io.ringhold.cli.local;

import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.JsonOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv local wipe`: kills one local node and deletes its data, to simulate a lost machine.
@Command(
    name = "wipe",
    header = "Kills a node and deletes its data, like the loss of a machine.",
    description = {
      "For experiments. Data that only this node held is lost. To bring the node back with an"
          + " empty",
      "disk, use local start and then node replace."
    })
final class LocalWipeCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(paramLabel = "N", description = "The number of the node, such as 2.")
  private String name = "";

  @Mixin private final DataOption data = new DataOption();
  @Mixin private final JsonOption output = new JsonOption();

  LocalWipeCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    ClusterDirectory directory = data.existing(console);
    Cluster cluster = directory.read();
    var node = cluster.node(DataOption.node(name, cluster));
    new Servers(directory, console).stop(node.number(), true);
    directory.wipe(node);
    if (output.json()) {
      console.line(LocalPsCommand.json(directory, directory.read()));
    } else {
      String kv = console.command();
      console.line(node.name() + " is killed and its disk is empty. To replace it:");
      console.line("  " + kv + " local start " + node.number());
      console.line("  " + kv + " node replace " + node.name());
    }
    return ExitCode.OK;
  }
}
