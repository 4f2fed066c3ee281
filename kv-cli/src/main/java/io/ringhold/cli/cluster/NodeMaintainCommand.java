package io.ringhold.cli.cluster;

import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "maintain",
    header = "Takes a node out of service without moving its replicas.",
    description = {
      "The node keeps its replicas and votes, but leads no shard and is not ready, so clients use the",
      "other nodes. Its liveness probe does not restart it. On Kubernetes use spec.maintenance",
      "instead, because the operator reverts this command."
    })
final class NodeMaintainCommand extends ChangeCommand<Long> {
  @Parameters(paramLabel = "NAME", description = "The node.")
  private String node = "";

  @Option(names = "--end", description = "Put the node back into service.")
  private boolean end;

  NodeMaintainCommand(Console console) {
    super(console);
  }

  @Override
  protected Long make(KvAdmin admin, long epoch) {
    return end ? admin.endMaintenance(node, epoch) : admin.beginMaintenance(node, epoch);
  }

  @Override
  protected Json json(Long made) {
    return Json.object().with("node", node).with("maintenance", !end).with("epoch", made);
  }

  @Override
  protected String line(Long made) {
    return end
        ? "%s is back in service (epoch %d)".formatted(node, made)
        : "%s is in maintenance: it hands its leaderships over and is not ready (epoch %d). End this with: %s node maintain %s --end"
            .formatted(node, made, console.command(), node);
  }
}
