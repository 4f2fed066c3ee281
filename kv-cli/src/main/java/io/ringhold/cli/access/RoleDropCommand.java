package io.ringhold.cli.access;

import io.ringhold.client.Access;
import io.ringhold.client.KvAccess;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "drop", header = "Deletes a role that no user has.")
final class RoleDropCommand extends AccessChange {
  @Parameters(paramLabel = "ROLE", description = "The role.")
  private String name = "";

  RoleDropCommand(Console console) {
    super(console);
  }

  @Override
  Access.Change change(KvAccess access, long epoch) {
    return access.dropRole(name, epoch);
  }

  @Override
  protected Json json(Access.Change made) {
    return Json.object().with("role", name).with("epoch", made.epoch());
  }

  @Override
  protected String line(Access.Change made) {
    return "role %s is dropped (epoch %d)".formatted(name, made.epoch());
  }
}
