package io.ringhold.cli.backup;

import io.ringhold.backup.Replay;
import io.ringhold.backup.Repository;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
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
        .addSubcommand(new BackupVerifyCommand(console))
        .addSubcommand(new BackupRestoreCommand(console))
        .addSubcommand(new BackupDeleteCommand(console));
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

  static Json.Struct json(Replay replay) {
    return Json.object()
        .with("backup", replay.backupId())
        .with("at", replay.at().toString())
        .with("left_out", Json.texts(replay.leftOut()))
        .with("unfinished_restores", Json.texts(replay.unfinishedRestores()));
  }

  static Consumer<String> warnings(Console console) {
    return warning -> console.say("kv: " + warning);
  }

  /// Says what the replayed data lacks, and returns the exit code for that.
  static int warnOfLacks(Console console, Replay replay) {
    return Math.max(warnOfMoment(console, replay), warnOfLeftOut(console, replay));
  }

  /// Warns if the replayed data may lack writes or keys. Returns [BackupExitCodes#incomplete] if
  /// the source cluster was itself being restored at the replayed time, and otherwise 0.
  static int warnOfMoment(Console console, Replay replay) {
    if (replay.lacksMisdatedWrites()) {
      console.say(
          "kv: the time of a shard was ahead, so writes from before %s may have a later time, and are left out. To get all writes, leave out --to"
              .formatted(replay.at()));
    }
    // The user has accepted this risk by naming a segment, so it is no failure.
    if (replay.maySplitTransactions()) {
      console.say(
          "kv: a transaction or batch that was being committed at %s may have only some of its writes in this data. Check the keys that your applications wrote last"
              .formatted(replay.at()));
    }
    return warnOfUnfinishedRestores(console, replay.at(), replay.unfinishedRestores());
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

  /// Warns of the AVAILABLE keyspaces that the backup lacks. Returns [BackupExitCodes#incomplete]
  /// if one of them already existed when the backup was taken, and otherwise 0.
  static int warnOfLeftOut(Console console, Replay replay) {
    if (!replay.leftOut().isEmpty()) {
      console.say(
          "kv: backup %s lacks these AVAILABLE keyspaces: %s. If an older backup has one, restore it with --backup OLDER --keyspace NAME"
              .formatted(replay.backupId(), String.join(", ", replay.leftOut())));
    }
    return replay.isIncomplete() ? BackupExitCodes.of(console).incomplete() : ExitCode.OK;
  }
}
