package io.ringhold.cli.cluster;

import io.ringhold.cli.moves.Drain;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "drain",
    header = "Moves all replicas off a node, so that it can be removed.",
    description = {
      "Waits until the node holds no replica. Ctrl-C stops the waiting, not the drain. To cancel the",
      "drain, use node undrain."
    })
final class NodeDrainCommand extends ClientCommand {
  @Parameters(paramLabel = "NAME", description = "The node.")
  private String node = "";

  @Option(names = "--no-wait", description = "Return as soon as the moves are planned.")
  private boolean noWait;

  @Mixin private final EpochOption epoch;

  NodeDrainCommand(Console console) {
    super(console);
    epoch = new EpochOption(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    try (var client = connection.open()) {
      var admin = client.admin();
      var drain = new Drain(console, admin, node);
      // A user whose wait was interrupted runs the command again, only to go on waiting.
      if (noWait || !drain.isUnderWay()) {
        long made = epoch.change(admin, on -> admin.drainNode(node, on));
        if (noWait) {
          report(made, false);
          return ExitCode.OK;
        }
      }
      report(drain.await(connection.json()).epoch(), true);
    }
    return ExitCode.OK;
  }

  private void report(long made, boolean drained) {
    if (connection.json()) {
      console.line(Json.object().with("node", node).with("drained", drained).with("epoch", made));
    } else if (drained) {
      console.line(
          "%s is drained: it holds no replica (epoch %d). Remove it with: %s node remove %s"
              .formatted(node, made, console.command(), node));
    } else {
      console.line(
          "%s is draining (epoch %d). See: %s moves --watch"
              .formatted(node, made, console.command()));
    }
  }
}
