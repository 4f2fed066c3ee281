package io.ringhold.cli.access;

import io.ringhold.client.Access;
import io.ringhold.client.KvAccess;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "drop", header = "Deletes a user. Its calls are refused from now on.")
final class UserDropCommand extends AccessChange {
  @Parameters(paramLabel = "USER", description = "The user.")
  private String name = "";

  UserDropCommand(Console console) {
    super(console);
  }

  @Override
  Access.Change change(KvAccess access, long epoch) {
    return access.dropUser(name, epoch);
  }

  @Override
  protected Json json(Access.Change made) {
    return Json.object().with("user", name).with("epoch", made.epoch());
  }

  @Override
  protected String line(Access.Change made) {
    return "user %s is dropped (epoch %d)".formatted(name, made.epoch());
  }
}
