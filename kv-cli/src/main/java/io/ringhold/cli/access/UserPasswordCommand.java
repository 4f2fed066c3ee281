package io.ringhold.cli.access;

import io.ringhold.client.Access;
import io.ringhold.client.KvAccess;
import io.ringhold.client.KvException;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "password",
    header = "Makes a new password for a user and prints it.",
    description = {
      "Only this command ever shows it: the cluster keeps a hash. The previous password still works,",
      "so that you can change the applications one by one. Older ones stop working."
    })
final class UserPasswordCommand extends AccessChange {
  @Parameters(paramLabel = "USER", description = "The user.")
  private String name = "";

  @Option(names = "--only", description = "All other passwords of the user stop working now.")
  private boolean only;

  private final String password = KvAccess.newPassword();

  UserPasswordCommand(Console console) {
    super(console);
  }

  @Override
  Access.Change change(KvAccess access, long epoch) {
    try {
      return access.addPassword(name, password, only, epoch);
    } catch (KvException e) {
      if (e.kind() == KvException.Kind.INDETERMINATE) {
        console.say(
            "kv: this password may have been set. Try it first: making another one could end the password that your clients use");
        console.line(password);
      }
      throw e;
    }
  }

  @Override
  protected Json json(Access.Change made) {
    return Json.object().with("user", name).with("password", password);
  }

  @Override
  protected String line(Access.Change made) {
    return password;
  }
}
