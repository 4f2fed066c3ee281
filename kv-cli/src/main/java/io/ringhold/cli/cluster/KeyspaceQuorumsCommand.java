package io.ringhold.cli.cluster;

import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `kv keyspace quorums`: sets an AVAILABLE keyspace's replica count and read and write quorums.
@Command(
    name = "quorums",
    header = "Changes N, R or W of an AVAILABLE keyspace.",
    description =
        "What you leave out stays as it is. Replicas are added or removed in the background.")
final class KeyspaceQuorumsCommand extends ChangeCommand<Keyspace> {
  @Parameters(paramLabel = "NAME", description = "The keyspace.")
  private String name = "";

  @Mixin private final KeyspaceCommand.QuorumOptions quorums = new KeyspaceCommand.QuorumOptions();

  KeyspaceQuorumsCommand(Console console) {
    super(console);
  }

  @Override
  protected Keyspace make(KvAdmin admin, long epoch) {
    return admin.setQuorums(name, quorums.quorums(), epoch);
  }

  @Override
  protected Json json(Keyspace made) {
    return KeyspaceCommand.json(made);
  }

  @Override
  protected String line(Keyspace made) {
    return KeyspaceCommand.line(made);
  }
}
