package io.ringhold.cli.backup;

import io.ringhold.backup.Replay;
import io.ringhold.backup.Repository;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
    name = "backup",
    header = "Creates, checks and restores backups.",
    description = "A repository is a directory or s3://BUCKET/PREFIX. See docs/operate/backup.md.",
    synopsisSubcommandLabel = "COMMAND")
public final class BackupCommand {
  private BackupCommand() {}

  public static CommandLine of(Console console) {
    return new CommandLine(new BackupCommand())
        .addSubcommand(new BackupCreateCommand(console))
        .addSubcommand(new BackupFollowCommand(console))
        .addSubcommand(new BackupListCommand(console))
        .addSubcommand(new BackupLogCommand(console))
        .addSubcommand(new BackupVerifyCommand(console))
        .addSubcommand(new BackupRestoreCommand(console))
        .addSubcommand(new BackupDeleteCommand(console))
        .addSubcommand(new BackupKeyCommand(console));
  }

  static Json.Struct json(Repository.Summary backup) {
    return Json.object()
        .with("backup", backup.id())
        .with("taken_at", backup.takenAt().toString())
        .with("shards", backup.shards())
        .with("bytes", backup.bytes())
        .with("uploaded_bytes", backup.uploadedBytes())
        .with("left_out", Json.texts(backup.leftOut()))
        .with("unfinished_restores", Json.texts(backup.unfinishedRestores()));
  }

  static String text(Repository.Summary backup) {
    return "backup %s has the data of %s: %s, %s uploaded"
        .formatted(
            backup.id(),
            backup.takenAt(),
            Units.bytes(backup.bytes()),
            Units.bytes(backup.uploadedBytes()));
  }

  static Json.Struct json(Replay replay) {
    return Json.object()
        .with("backup", replay.backupId())
        .with("at", replay.at().toString())
        .with("left_out", Json.texts(replay.leftOut()))
        .with("lacks", Json.texts(replay.lacks()))
        .with("unfinished_restores", Json.texts(replay.unfinishedRestores()));
  }

  static Consumer<String> warnings(Console console) {
    return warning -> console.say("kv: " + warning);
  }

  /// Says what the replayed data lacks, and returns the exit code for that.
  static int warnOfLacks(Console console, Replay replay) {
    replay.lacks().forEach(warnings(console));
    // The user has accepted this risk by naming a segment, so it is no failure.
    if (replay.maySplitTransactions()) {
      console.say(
          "kv: a transaction or batch that was being committed at %s may have only some of its writes in this data. Check the keys that your applications wrote last"
              .formatted(replay.at()));
    }
    return Math.max(
        warnOfUnfinishedRestores(console, replay.at(), replay.unfinishedRestores()),
        replay.lacks().isEmpty() ? ExitCode.OK : BackupExitCodes.of(console).incomplete());
  }

  /// Warns and returns [BackupExitCodes#incomplete] if there are `markers`, or else returns 0. They
  /// name the `restoring-...` keyspaces of restores into the cluster that were unfinished at `at`.
  static int warnOfUnfinishedRestores(Console console, Instant at, List<String> markers) {
    if (markers.isEmpty()) {
      return ExitCode.OK;
    }
    console.say(
        "kv: at %s a restore into the cluster was unfinished, so the data of that moment may lack keys. The backup that has them is named in: %s. If that restore was given up, drop this keyspace"
            .formatted(at, String.join(", ", markers)));
    return BackupExitCodes.of(console).incomplete();
  }
}
