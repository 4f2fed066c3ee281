package io.ringhold.cli.cluster;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.Keyspace;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Units;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(name = "list", header = "Lists the keyspaces and their limits.")
final class KeyspaceListCommand extends ClientCommand {

  KeyspaceListCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      var keyspaces = client.admin().cluster().known().keyspaces();
      if (connection.json()) {
        keyspaces.forEach(keyspace -> console.line(KeyspaceCommand.json(keyspace)));
        return ExitCode.OK;
      }
      var table =
          new Table("KEYSPACE", "ID", "KEYS UP TO", "VALUES UP TO", "QUOTA", "USED", "MODE");
      for (Keyspace keyspace : keyspaces) {
        table.line(
            keyspace.name(),
            keyspace.id(),
            Units.bytes(keyspace.keyBytesMax()),
            Units.bytes(keyspace.valueBytesMax()),
            KeyspaceCommand.quota(keyspace),
            used(keyspace.used()) + (keyspace.full() ? " (full)" : ""),
            KeyspaceCommand.mode(keyspace));
      }
      table.printTo(console);
    }
    return ExitCode.OK;
  }

  private static String used(Keyspace.@Nullable Size size) {
    return size == null
        ? "-"
        : "%s, %s keys".formatted(Units.bytes(size.bytes()), Units.count(size.keys()));
  }
}
