package io.ringhold.cli.backup;

import io.ringhold.backup.Inventory;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "list",
    header = "Lists the backups with their states, and says where the log ends.")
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
      List<Inventory.Entry> backups = Inventory.of(repository).backups();
      Optional<Instant> logEnd = repository.logEnd();
      if (output.json()) {
        backups.forEach(entry ->
            console.line(
                BackupCommand.json(entry.backup())
                    .with("verified", entry.wasVerified())
                    .with("unusable_objects", Json.texts(entry.unusable()))));
        logEnd.ifPresent(end -> console.line(Json.object().with("log_until", end.toString())));
      } else {
        print(backups);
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

  private void print(List<Inventory.Entry> backups) {
    var table = new Table("BACKUP", "TAKEN AT", "SHARDS", "SIZE", "UPLOADED", "STATE");
    List<String> notes = new ArrayList<>();
    for (Inventory.Entry entry : backups) {
      Repository.Summary backup = entry.backup();
      table.line(
          backup.id(),
          backup.takenAt(),
          backup.shards(),
          Units.bytes(backup.bytes()),
          Units.bytes(backup.uploadedBytes()),
          state(entry));
      if (!entry.unusable().isEmpty()) {
        notes.add(
            "Backup %s needs damaged or missing objects: %s."
                .formatted(backup.id(), String.join(", ", entry.unusable())));
      }
      if (!backup.leftOut().isEmpty()) {
        notes.add(
            "Backup %s lacks all or part of the AVAILABLE keyspaces %s."
                .formatted(backup.id(), String.join(", ", backup.leftOut())));
      }
      if (!backup.unfinishedRestores().isEmpty()) {
        notes.add(
            "Backup %s was taken during an unfinished restore, and may lack keys."
                .formatted(backup.id()));
      }
    }
    table.printTo(console);
    notes.forEach(console::line);
  }

  private static String state(Inventory.Entry entry) {
    if (!entry.isSound()) {
      return entry.unusable().isEmpty() ? "incomplete" : "damaged";
    }
    return entry.wasVerified() ? "verified" : "not verified";
  }

  private static String age(Duration age) {
    return age.abs().toSeconds() + (age.isNegative() ? " s ahead of this clock" : " s ago");
  }
}
