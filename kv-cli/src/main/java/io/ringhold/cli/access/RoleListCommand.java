package io.ringhold.cli.access;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.options.Connection;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "list", header = "Lists the roles and what they permit.")
final class RoleListCommand implements Callable<Integer> {
  private final Console console;
  @Mixin private final Connection connection;

  RoleListCommand(Console console) {
    this.console = console;
    connection = new Connection(console);
  }

  @Override
  public Integer call() {
    try (var client = connection.open()) {
      var roles = client.admin().access().list().roles();
      if (connection.json()) {
        roles.forEach(role -> console.line(GrantForm.json(role)));
        return ExitCode.OK;
      }
      var table = new Table("ROLE", "MAY");
      roles.forEach(role -> table.line(role.name(), GrantForm.text(role.grants())));
      table.printTo(console);
    }
    return ExitCode.OK;
  }
}
