package io.ringhold.cli.backup;

import io.ringhold.backup.Retention;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.JsonOption;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "delete", header = "Deletes backups, and all that no other backup needs.")
final class BackupDeleteCommand implements Callable<Integer> {
  private final Console console;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "ID",
      description = "From kv backup list.")
  private List<String> ids = List.of();

  @Option(names = "--force", description = "Even if an unfinished restore needs the backup.")
  private boolean force;

  @Mixin private final RepositoryOption location = new RepositoryOption();
  @Mixin private final JsonOption output = new JsonOption();

  BackupDeleteCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (var repository = location.open(console)) {
      Retention.delete(repository, ids, force, BackupCommand.warnings(console));
    }
    print(console, output.json(), ids);
    return ExitCode.OK;
  }

  static void print(Console console, boolean json, List<String> deleted) {
    deleted.forEach(id ->
        console.line(json ? Json.object().with("deleted", id).toString() : "deleted backup " + id));
  }
}
