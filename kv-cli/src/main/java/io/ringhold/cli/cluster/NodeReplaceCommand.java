package io.ringhold.cli.cluster;

import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "replace",
    header = "Rebuilds the replicas of a lost disk on a new disk or on another node.",
    description = {
      "To use a new disk, start the node on the empty disk first. The cluster never accepts the old",
      "disk again."
    })
final class NodeReplaceCommand extends ChangeCommand<Long> {
  @Parameters(paramLabel = "NAME", description = "The node whose disk is lost.")
  private String node = "";

  @Option(
      names = "--with",
      paramLabel = "NAME",
      description = "The node that takes its place (default: the same node, with its new disk).")
  private String with = "";

  @Option(
      names = "--force",
      description = "Also give up the last complete replica of an AVAILABLE shard, and its data.")
  private boolean force;

  NodeReplaceCommand(Console console) {
    super(console);
  }

  @Override
  protected Long make(KvAdmin admin, long epoch) {
    return force
        ? admin.replaceNodeByForce(node, with, epoch)
        : admin.replaceNode(node, with, epoch);
  }

  @Override
  protected Json json(Long made) {
    return Json.object().with("node", node).with("with", successor()).with("epoch", made);
  }

  @Override
  protected String line(Long made) {
    return "%s gets the replicas that the lost disk of %s held (epoch %d). See: %s moves --watch"
        .formatted(successor(), node, made, console.command());
  }

  private String successor() {
    return with.isEmpty() ? node : with;
  }
}
