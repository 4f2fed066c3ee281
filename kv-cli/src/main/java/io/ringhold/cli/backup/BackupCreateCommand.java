package io.ringhold.cli.backup;

import static java.util.Objects.requireNonNullElse;

import io.ringhold.backup.Backup;
import io.ringhold.backup.BackupRate;
import io.ringhold.backup.Inventory;
import io.ringhold.backup.Repository;
import io.ringhold.backup.Retention;
import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "create",
    header = "Backs up the whole cluster. Copies only the tables that the repository lacks.")
final class BackupCreateCommand extends ClientCommand {
  @Option(
      names = "--keep",
      paramLabel = "N",
      description =
          "Afterwards delete all but the newest N backups and the last verified one. The log from before those N is deleted too.")
  private @Nullable Integer keep;

  @Option(
      names = "--keep-for",
      paramLabel = "TIME",
      description =
          "Afterwards delete what is not needed to restore the last TIME, such as 30d. With --keep, both are kept.")
  private @Nullable Duration keepFor;

  @Mixin private final RateOption rate = new RateOption();
  @Mixin private final RepositoryOption location = new RepositoryOption();

  BackupCreateCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (keep != null && keep < 1) {
      throw Failure.usage("--keep must be 1 or more");
    }
    if (keepFor != null && keepFor.toHours() < 1) {
      throw Failure.usage(
          "--keep-for must be 1h or more; 30 means seconds, 30m minutes and 30d days");
    }
    BackupRate rateLimit = rate.of(console);
    try (var repository = location.open(console);
        var client = connection.open();
        var steps = new StepPrinter(console);
        var _ =
            Interruption.then(
                () -> console.say("kv: interrupted; run the command again to continue"))) {
      var backup = Backup.create(client.options(), repository, rateLimit, steps);
      printResult(BackupCommand.json(backup), BackupCommand.text(backup));
      // The backup has all that the cluster has, so this is no failure.
      var _ =
          BackupCommand.warnOfUnfinishedRestores(
              console, backup.takenAt(), backup.unfinishedRestores());
      if (!backup.leftOut().isEmpty()) {
        console.say(
            "kv: the backup is incomplete. Only these keyspaces (mode AVAILABLE) are missing or incomplete: %s. They could not be read, changed faster than they were copied, or were created after the backup began. No old backup was deleted. Check kv health, and back up again"
                .formatted(String.join(", ", backup.leftOut())));
        return BackupExitCodes.of(console).incomplete();
      }
      if (keep != null || keepFor != null) {
        BackupDeleteCommand.print(
            console,
            connection.json(),
            Retention.keep(
                repository,
                requireNonNullElse(keep, 1),
                requireNonNullElse(keepFor, Duration.ZERO),
                steps,
                BackupCommand.warnings(console)));
      }
      // This is a variable, because an older kv would refuse an option that it does not know.
      if (console.environment().get("RINGHOLD_BACKUP_PERIOD_FILE") instanceof String file) {
        writePeriod(repository, Path.of(file));
      }
    }
    return ExitCode.OK;
  }

  /// Writes the times of the oldest and the newest sound backup to `file`, as `OLDEST/NEWEST`.
  private void writePeriod(Repository repository, Path file) {
    try {
      List<Instant> times =
          Inventory.of(repository).backups().stream()
              .filter(Inventory.Entry::isSound)
              .map(entry -> entry.backup().takenAt())
              .toList();
      Files.writeString(file, times.isEmpty() ? "" : times.getFirst() + "/" + times.getLast());
    } catch (IOException e) {
      console.say(
          "kv: the backup is complete, but the restorable period was not written to %s: %s"
              .formatted(file, e.getMessage()));
    }
  }
}
