package io.ringhold.cli.access;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import picocli.CommandLine.Command;

@Command(name = "list", header = "Lists the users, their roles and their limits.")
final class UserListCommand extends ClientCommand {

  UserListCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      var users = client.admin().access().list().users();
      if (connection.json()) {
        users.forEach(user ->
            console.line(
                UserCommand.json(user.name(), user.roles())
                    .with("passwords", user.passwords())
                    .with("quota", UserCommand.json(user.quota()))));
        return ExitCode.OK;
      }
      var table = new Table("USER", "ROLES", "PASSWORDS", "OPERATIONS/S", "BYTES/S");
      users.forEach(user ->
          table.line(
              user.name(),
              UserCommand.roles(user.roles()),
              user.passwords(),
              UserCommand.limit(user.quota().operationsPerSecond()),
              UserCommand.limit(user.quota().bytesPerSecond())));
      table.printTo(console);
    }
    return ExitCode.OK;
  }
}
