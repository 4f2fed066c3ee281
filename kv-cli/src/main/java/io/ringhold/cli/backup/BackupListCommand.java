package io.ringhold.cli.backup;

import io.ringhold.backup.Repository;
import io.ringhold.cli.display.Table;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.JsonOption;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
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
      List<Repository.Summary> backups = repository.list();
      Optional<Instant> logEnd = repository.logEnd();
      if (output.json()) {
        backups.forEach(backup -> console.line(BackupCommand.json(backup)));
        logEnd.ifPresent(end -> console.line(Json.object().with("log_until", end.toString())));
      } else {
        var table = new Table("BACKUP", "TAKEN AT", "SHARDS", "SIZE", "UPLOADED");
        backups.forEach(backup ->
            table.line(
                backup.id(),
                backup.takenAt(),
                backup.shards(),
                Units.bytes(backup.bytes()),
                Units.bytes(backup.uploadedBytes())));
        table.printTo(console);
        backups.stream()
            .filter(backup -> !backup.leftOut().isEmpty())
            .forEach(backup ->
                console.line(
                    "Backup %s lacks the AVAILABLE keyspaces %s."
                        .formatted(backup.id(), String.join(", ", backup.leftOut()))));
        backups.stream()
            .filter(backup -> !backup.unfinishedRestores().isEmpty())
            .forEach(backup ->
                console.line(
                    "Backup %s was taken during an unfinished restore, and may lack keys."
                        .formatted(backup.id())));
        console.line(
            logEnd
                .map(end ->
                    "The log ends at %s, %s. kv backup verify checks it for gaps."
                        .formatted(end, age(Duration.between(end, Instant.now()))))
                .orElse(
                    "There is no log. To restore moments between backups, run kv backup follow."));
      }
    }
    return ExitCode.OK;
  }

  private static String age(Duration age) {
    return age.abs().toSeconds() + (age.isNegative() ? " s ahead of this clock" : " s ago");
  }
}
