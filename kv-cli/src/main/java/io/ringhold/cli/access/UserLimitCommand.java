package io.ringhold.cli.access;

import io.ringhold.cli.options.Sizes;
import io.ringhold.client.Access;
import io.ringhold.client.KvAccess;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "limit",
    header = "Limits how many operations and bytes a user may use per second.",
    description = {
      "Limits apply per node: three nodes allow three times as much.",
      "A limit that you leave out stays as it is. 0 removes a limit."
    })
final class UserLimitCommand extends AccessChange {
  @Parameters(paramLabel = "USER", description = "The user.")
  private String name = "";

  @Option(
      names = "--operations",
      paramLabel = "N",
      description = "Gets, puts, deletes and scan pages per second.")
  private @Nullable Long operations;

  @Option(
      names = "--bytes",
      paramLabel = "SIZE",
      converter = Sizes.Converter.class,
      description = "Bytes of keys and values per second, reads plus writes.")
  private @Nullable Long bytes;

  private Access.Quota quota = new Access.Quota(0, 0);

  UserLimitCommand(Console console) {
    super(console);
  }

  @Override
  Access.Change change(KvAccess access, long epoch) {
    Access.Quota before =
        access.list().users().stream()
            .filter(user -> user.name().equals(name))
            .map(Access.User::quota)
            .findAny()
            .orElse(quota);
    quota =
        new Access.Quota(
            operations == null ? before.operationsPerSecond() : operations,
            bytes == null ? before.bytesPerSecond() : bytes);
    return access.limitUser(name, quota, epoch);
  }

  @Override
  protected Json json(Access.Change made) {
    return Json.object().with("user", name).with("quota", UserCommand.json(quota));
  }

  @Override
  protected String line(Access.Change made) {
    return "user %s may use %s operations and %s bytes per second on each node"
        .formatted(
            name,
            UserCommand.limit(quota.operationsPerSecond()),
            UserCommand.limit(quota.bytesPerSecond()));
  }
}
