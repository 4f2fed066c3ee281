package io.ringhold.cli.access;

import io.ringhold.client.Access;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "user",
    header = "Creates, lists and changes users.",
    description = {
      "A user logs in with a password, with a certificate for ringhold://CLUSTER/user/NAME, or with a",
      "token that names it, such as system:serviceaccount:NAMESPACE:NAME. Callers without credentials",
      "may do what the user 'anonymous' may, if you create it."
    },
    synopsisSubcommandLabel = "COMMAND")
public final class UserCommand {
  private UserCommand() {}

  public static CommandLine of(Console console) {
    return new CommandLine(new UserCommand())
        .addSubcommand(new UserSetCommand(console))
        .addSubcommand(new UserPasswordCommand(console))
        .addSubcommand(new UserLimitCommand(console))
        .addSubcommand(new UserListCommand(console))
        .addSubcommand(new UserDropCommand(console));
  }

  static Json.Struct json(String name, List<String> roles) {
    return Json.object().with("user", name).with("roles", Json.texts(roles));
  }

  static Json json(Access.Quota quota) {
    return Json.object()
        .with("operations_per_second", quota.operationsPerSecond())
        .with("bytes_per_second", quota.bytesPerSecond());
  }

  static String limit(long perSecond) {
    return perSecond == 0 ? "unlimited" : Units.count(perSecond);
  }

  static String roles(List<String> roles) {
    return roles.isEmpty() ? "none" : String.join(", ", roles);
  }
}
