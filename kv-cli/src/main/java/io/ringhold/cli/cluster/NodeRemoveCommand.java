package io.ringhold.cli.cluster;

import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "remove",
    header = "Removes a drained node from the cluster for good.",
    description = {
      "Refused while the node may still hold a replica. The cluster never accepts its disk again;",
      "with an empty disk the node can join as a new member. Stop its process afterwards."
    })
final class NodeRemoveCommand extends ChangeCommand<Long> {
  @Parameters(paramLabel = "NAME", description = "The node.")
  private String node = "";

  NodeRemoveCommand(Console console) {
    super(console);
  }

  @Override
  protected Long make(KvAdmin admin, long epoch) {
    return admin.removeNode(node, epoch);
  }

  @Override
  protected Json json(Long made) {
    return Json.object().with("node", node).with("epoch", made);
  }

  @Override
  protected String line(Long made) {
    return "%s is removed from the cluster (epoch %d); stop its process now".formatted(node, made);
  }
}
