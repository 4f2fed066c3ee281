package io.ringhold.cli.access;

import io.ringhold.cli.display.Table;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import picocli.CommandLine.Command;

@Command(name = "list", header = "Lists the roles and what they permit.")
final class RoleListCommand extends ClientCommand {

  RoleListCommand(Console console) {
    super(console);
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
