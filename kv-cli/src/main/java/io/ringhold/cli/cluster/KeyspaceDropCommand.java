package io.ringhold.cli.cluster;

import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "drop",
    header = "Deletes a keyspace with all its keys. This cannot be undone.",
    description = {
      "Nobody can read the keys any more. They are deleted in the background. The name can be used",
      "again at once."
    })
final class KeyspaceDropCommand extends ChangeCommand<Long> {
  @Parameters(paramLabel = "NAME", description = "The keyspace.")
  private String name = "";

  KeyspaceDropCommand(Console console) {
    super(console);
  }

  @Override
  protected Long make(KvAdmin admin, long epoch) {
    return admin.dropKeyspace(name, epoch);
  }

  @Override
  protected Json json(Long made) {
    return Json.object().with("keyspace", name).with("epoch", made);
  }

  @Override
  protected String line(Long made) {
    return "keyspace %s is dropped (epoch %d)".formatted(name, made);
  }
}
