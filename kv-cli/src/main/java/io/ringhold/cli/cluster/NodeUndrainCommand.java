package io.ringhold.cli.cluster;

import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "undrain",
    header = "Cancels the drain of a node.",
    description = {
      "Moves that still copy are cancelled. Replicas that have left the node come back with the next",
      "rebalance."
    })
final class NodeUndrainCommand extends ChangeCommand<Long> {
  @Parameters(paramLabel = "NAME", description = "The node.")
  private String node = "";

  NodeUndrainCommand(Console console) {
    super(console);
  }

  @Override
  protected Long make(KvAdmin admin, long epoch) {
    return admin.undrainNode(node, epoch);
  }

  @Override
  protected Json json(Long made) {
    return Json.object().with("node", node).with("epoch", made);
  }

  @Override
  protected String line(Long made) {
    return "%s takes replicas again (epoch %d)".formatted(node, made);
  }
}
