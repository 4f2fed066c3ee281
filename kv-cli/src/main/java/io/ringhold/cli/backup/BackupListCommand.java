package io.ringhold.cli.backup;

import io.ringhold.cli.console.Console;
import io.ringhold.cli.console.ExitCode;
import io.ringhold.cli.console.Json;
import io.ringhold.cli.console.JsonOption;
import io.ringhold.cli.console.Table;
import io.ringhold.cli.console.Units;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "list", header = "Lists the complete backups, and says where the log ends.")
final class BackupListCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private final RepositoryOption location = new RepositoryOption();
  @Mixin private final JsonOption output = new JsonOption();

  BackupListCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    try (var repository = location.open(console)) {
      Optional<Instant> logEnd = repository.logEnd();
      if (output.json()) {
        repository.list().forEach(backup -> console.line(BackupCommand.json(backup)));
        logEnd.ifPresent(end -> console.line(Json.object().with("log_until", end.toString())));
      } else {
        var table = new Table("BACKUP", "TAKEN AT", "SHARDS", "SIZE", "UPLOADED");
        repository
            .list()
            .forEach(backup ->
                table.line(
                    backup.id(),
                    backup.takenAt(),
                    backup.shards(),
                    Units.bytes(backup.bytes()),
                    Units.bytes(backup.uploadedBytes())));
        table.printTo(console);
        console.line(
            logEnd
                .map(end ->
                    "The log ends at %s, %d s ago. kv backup verify checks it for gaps."
                        .formatted(end, Duration.between(end, Instant.now()).toSeconds()))
                .orElse(
                    "There is no log. To restore moments between backups, run kv backup follow."));
      }
    }
    return ExitCode.OK;
  }
}
