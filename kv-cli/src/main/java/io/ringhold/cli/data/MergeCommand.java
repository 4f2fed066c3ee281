package io.ringhold.cli.data;

import io.ringhold.cli.options.Connection;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.client.AvailableKeyspace;
import io.ringhold.client.Siblings;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Utf8;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The commands that change sets, which only AVAILABLE keyspaces have.
public abstract class MergeCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Mixin private final UpdateOptions update = new UpdateOptions();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();
  @Mixin private final Connection connection;

  private MergeCommand(Console console) {
    this.console = console;
    connection = new Connection(console);
  }

  public static List<MergeCommand> all(Console console) {
    return List.of(new Add(console), new Remove(console));
  }

  abstract Siblings change(AvailableKeyspace keyspace, byte[] key, String context);

  @Override
  public final Integer call() {
    try (var client = connection.open()) {
      Siblings now = change(update.on(client, keyspace), Utf8.bytes(key), update.context());
      return Modes.written(
          console,
          connection,
          now,
          now.context().isEmpty() ? "OK" : "OK; elements: " + now.values().size());
    }
  }

  @Command(name = "add", header = "Adds an element to a set, in an AVAILABLE keyspace.")
  private static final class Add extends MergeCommand {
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
  private static final class Remove extends MergeCommand {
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
