package io.ringhold.cli.data;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.Siblings;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Utf8;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Base of `kv add` and `kv remove`, which change a set in an AVAILABLE keyspace.
public abstract class SetElementCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Mixin private final UpdateOptions update = new UpdateOptions();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  private SetElementCommand(Console console) {
    super(console);
  }

  public static List<SetElementCommand> all(Console console) {
    return List.of(new Add(console), new Remove(console));
  }

  abstract Siblings change(AvailableKeyspace keyspace, byte[] key, String context);

  @Override
  public final Integer call() {
    try (var client = connection.open()) {
      Siblings now = change(update.on(client, keyspace), Utf8.bytes(key), update.context());
      return KeyspaceModes.written(
          console,
          connection,
          now,
          now.context().isEmpty() ? "OK" : "OK; elements: " + now.values().size());
    }
  }

  @Command(name = "add", header = "Adds an element to a set, in an AVAILABLE keyspace.")
  private static final class Add extends SetElementCommand {
    @Parameters(index = "1", paramLabel = "ELEMENT", description = "The element.")
    private String element = "";

    Add(Console console) {
      super(console);
    }

    @Override
    Siblings change(AvailableKeyspace keyspace, byte[] key, String context) {
      return keyspace.add(key, Utf8.bytes(element));
    }
  }

  @Command(name = "remove", header = "Removes an element from a set, in an AVAILABLE keyspace.")
  private static final class Remove extends SetElementCommand {
    @Parameters(index = "1", paramLabel = "ELEMENT", description = "The element.")
    private String element = "";

    Remove(Console console) {
      super(console);
    }

    @Override
    Siblings change(AvailableKeyspace keyspace, byte[] key, String context) {
      return keyspace.remove(key, Utf8.bytes(element), context);
    }
  }
}
