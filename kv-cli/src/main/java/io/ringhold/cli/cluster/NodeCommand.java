package io.ringhold.cli.cluster;

import io.ringhold.tooling.console.Console;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "node",
    header = "Drains, removes, replaces and maintains nodes.",
    description = "To add a node, start it with the addresses of others. It joins by itself.",
    synopsisSubcommandLabel = "COMMAND")
public final class NodeCommand {
  private NodeCommand() {}

  public static CommandLine of(Console console) {
    return new CommandLine(new NodeCommand())
        .addSubcommand(new NodeDrainCommand(console))
        .addSubcommand(new NodeUndrainCommand(console))
        .addSubcommand(new NodeMaintainCommand(console))
        .addSubcommand(new NodeRemoveCommand(console))
        .addSubcommand(new NodeReplaceCommand(console));
  }
}
