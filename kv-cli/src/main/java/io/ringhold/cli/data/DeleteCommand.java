package io.ringhold.cli.data;

import io.ringhold.cli.options.Arguments;
import io.ringhold.cli.options.Connection;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.client.Deleted;
import io.ringhold.client.KvClient;
import io.ringhold.client.Siblings;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "del",
    header = "Deletes one key.",
    description = "Exits 1 when the key does not exist in a STRONG keyspace.")
public final class DeleteCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Mixin private final UpdateOptions update = new UpdateOptions();
  @Mixin private final ConditionOption condition = new ConditionOption();
  @Mixin private final FenceOption fence = new FenceOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();
  @Mixin private final Connection connection;

  public DeleteCommand(Console console) {
    this.console = console;
    connection = new Connection(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      return Modes.either(
          condition.isGiven() || fence.isGiven(),
          () -> delete(client),
          update.areGiven(),
          () -> update(client));
    }
  }

  private int update(KvClient client) {
    Siblings left = update.on(client, keyspace).delete(Utf8.bytes(key), update.context());
    return Modes.written(
        console,
        connection,
        left,
        left.values().isEmpty()
            ? "OK"
            : "OK; values that were written meanwhile stay: " + left.values().size());
  }

  private int delete(KvClient client) {
    Deleted deleted =
        fence.on(client).delete(keyspace.name(), Utf8.bytes(key), condition.condition());
    if (connection.json()) {
      console.line(
          Json.object()
              .with("existed", deleted.existed())
              .with("version", deleted.version())
              .with("receipt", Arguments.json(deleted.receipt())));
    } else if (deleted.existed()) {
      console.line(
          "OK version " + deleted.version() + " receipt " + Arguments.text(deleted.receipt()));
    } else {
      console.say("kv: not found: " + Utf8.visible(Utf8.bytes(key)) + " (nothing to delete)");
    }
    return deleted.existed() ? ExitCode.OK : ExitCode.REFUSED;
  }
}
