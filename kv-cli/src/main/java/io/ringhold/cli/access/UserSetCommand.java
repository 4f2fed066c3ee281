package io.ringhold.cli.access;

import io.ringhold.client.Access;
import io.ringhold.client.KvAccess;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "set",
    header = "Creates a user with these roles, or replaces the roles of one.",
    description = {
      "A new user has no password; see: kv user password. It needs none with a certificate or a",
      "token."
    })
final class UserSetCommand extends AccessChange {
  @Parameters(index = "0", paramLabel = "USER", description = "The user.")
  private String name = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "ROLE,...",
      hideParamSyntax = true,
      split = ",",
      description = "All roles that the user shall have.")
  private List<String> roles = List.of();

  UserSetCommand(Console console) {
    super(console);
  }

  @Override
  Access.Change change(KvAccess access, long epoch) {
    return access.setUser(name, roles, epoch);
  }

  @Override
  protected Json json(Access.Change made) {
    return UserCommand.json(name, roles);
  }

  @Override
  protected String line(Access.Change made) {
    return "user %s has the roles: %s".formatted(name, UserCommand.roles(roles));
  }
}
