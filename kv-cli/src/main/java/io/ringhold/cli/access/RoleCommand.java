package io.ringhold.cli.access;

import io.ringhold.client.Access;
import io.ringhold.client.Access.Role;
import io.ringhold.tooling.console.Console;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "role",
    header = "Creates, lists and changes roles: what users may do.",
    description = {
      "Roles and users matter if the nodes have certificates. Nodes without certificates let",
      "everybody do everything."
    },
    synopsisSubcommandLabel = "COMMAND")
public final class RoleCommand {
  private RoleCommand() {}

  public static CommandLine of(Console console) {
    return new CommandLine(new RoleCommand())
        .addSubcommand(new RoleGrantCommand(console))
        .addSubcommand(new RoleRevokeCommand(console))
        .addSubcommand(new RoleListCommand(console))
        .addSubcommand(new RoleDropCommand(console));
  }

  static Optional<Role> role(Access access, String name) {
    return access.roles().stream().filter(role -> role.name().equals(name)).findFirst();
  }
}
