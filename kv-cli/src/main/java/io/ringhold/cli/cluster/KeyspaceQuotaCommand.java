package io.ringhold.cli.cluster;

import io.ringhold.cli.options.Sizes;
import io.ringhold.client.Keyspace;
import io.ringhold.client.KvAdmin;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "quota",
    header = "Limits how many bytes and keys a keyspace holds.",
    description = {
      "A full keyspace refuses puts; reads and deletes still work. The cluster counts in the",
      "background, so puts can exceed the quota for a while. kv keyspace list shows the count.",
      "A limit that you leave out stays as it is. 0 removes a limit."
    })
final class KeyspaceQuotaCommand extends ChangeCommand<Keyspace> {
  @Parameters(paramLabel = "NAME", description = "The keyspace.")
  private String name = "";

  @Option(
      names = "--bytes",
      paramLabel = "SIZE",
      description = "Size of all keys and values, such as 10GiB.")
  private @Nullable String bytes;

  @Option(names = "--keys", paramLabel = "N", description = "Number of keys.")
  private @Nullable Long keys;

  KeyspaceQuotaCommand(Console console) {
    super(console);
  }

  @Override
  protected Keyspace make(KvAdmin admin, long epoch) {
    Keyspace.Size before =
        admin.cluster().known().keyspaces().stream()
            .filter(keyspace -> keyspace.name().equals(name))
            .map(Keyspace::quota)
            .findAny()
            .orElse(Keyspace.Size.NONE);
    var quota =
        new Keyspace.Size(
            bytes == null ? before.bytes() : Sizes.bytes(bytes),
            keys == null ? before.keys() : keys);
    return admin.setKeyspaceQuota(name, quota, epoch);
  }

  @Override
  protected Json json(Keyspace made) {
    return KeyspaceCommand.json(made);
  }

  @Override
  protected String line(Keyspace made) {
    return "quota of keyspace %s: %s".formatted(name, KeyspaceCommand.quota(made));
  }
}
