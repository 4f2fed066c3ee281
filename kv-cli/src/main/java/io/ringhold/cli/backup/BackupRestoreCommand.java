package io.ringhold.cli.backup;

import io.ringhold.backup.LiveRestore;
import io.ringhold.backup.Replay;
import io.ringhold.backup.Restore;
import io.ringhold.backup.RestoreEffects;
import io.ringhold.backup.RestoreEffects.Effect;
import io.ringhold.backup.Undo;
import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.client.KvClient;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    header = "Writes the data of a moment to a cluster of any size.",
    description = {
      "The keys that it writes must not exist, unless you give --replace. In a cluster that is in",
      "use, --undo and --missing-only repair a mistake and keep all later writes:",
      "  kv backup restore ./backups --prefix user/ --undo '10m ago..5m ago' --dry-run",
      "  kv backup restore ./backups --prefix user/ --missing-only --to '10m ago'",
      "kv backup log shows when the keys were changed."
    })
final class BackupRestoreCommand extends ClientCommand {
  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Only this keyspace (default: all, with roles and users).")
  private @Nullable String keyspace;

  @Option(
      names = "--into",
      paramLabel = "NAME",
      description = "With --keyspace: write to this keyspace instead.")
  private @Nullable String into;

  @Option(names = "--prefix", paramLabel = "P", description = "Only keys that begin with this.")
  private String prefix = "";

  @Option(
      names = "--replace",
      description =
          "Overwrite keys in the target keyspaces, and delete keys there that are not in the backup. With --prefix, only keys with that prefix are overwritten or deleted.")
  private boolean replaces;

  @Option(
      names = "--missing-only",
      description =
          "Put back only the keys that do not exist now, whatever has deleted them. No key is overwritten or deleted.")
  private boolean isMissingOnly;

  @Option(
      names = "--undo",
      paramLabel = "FROM..UNTIL",
      description =
          "Take back the changes between two times, both included: keys get their earlier value, and new ones are deleted. Keys that have changed since stay as they are.")
  private @Nullable String interval;

  @Option(
      names = "--split-transactions",
      description =
          "With --undo: take back a key even if its transaction also wrote a key that stays.")
  private boolean splitsTransactions;

  @Option(names = "--dry-run", description = "Only make the checks, and show what would change.")
  private boolean isDryRun;

  @Mixin private final MomentOption moment = new MomentOption();

  @Mixin private final RepositoryOption location = new RepositoryOption();

  BackupRestoreCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (misuse() instanceof String misuse) {
      throw Failure.usage(misuse);
    }
    Times times = Times.of(console);
    Undo undo = interval == null ? null : new Undo(times.interval(interval), splitsTransactions);
    var selection = new Restore.Selection(keyspace, into, prefix, replaces);
    try (var repository = location.open(console);
        var client = connection.open();
        var steps = new StepPrinter(console)) {
      Replay.Moment at =
          undo == null ? moment.of(repository, times) : undo.start(repository, moment.backup());
      var _ = client.clusterMap(); // fails before the long download
      try (var replay = Replay.of(repository, at, selection, moment.scratch(), steps)) {
        int exitCode = ExitCode.OK;
        if (undo != null || isMissingOnly) {
          try (var restore =
              undo == null
                  ? LiveRestore.ofMissing(replay, selection, client, steps)
                  : LiveRestore.of(undo, replay, selection, client, steps)) {
            exitCode = repair(replay, restore, undo, steps);
          }
        } else if (isDryRun) {
          RestoreEffects effects = Restore.dryRun(replay, selection, client, steps);
          printDryRun(BackupCommand.json(replay), dataOf(replay), effects, steps);
        } else {
          restore(replay, selection, client, steps);
        }
        return Math.max(exitCode, BackupCommand.warnOfLacks(console, replay));
      }
    }
  }

  private @Nullable String misuse() {
    if (into != null && keyspace == null) {
      return "--into needs --keyspace";
    }
    if (Stream.of(replaces, isMissingOnly, interval != null).filter(given -> given).count() > 1) {
      return "give only one of --replace, --missing-only and --undo";
    }
    if (interval == null) {
      return splitsTransactions ? "--split-transactions needs --undo" : null;
    }
    if (moment.hasTo()) {
      return "--undo has its own times, as in --undo '10m ago..5m ago', so leave out --to";
    }
    return into == null
        ? null
        : "--undo changes keys where they are. For an old copy, use --into with --to";
  }

  private void restore(
      Replay replay, Restore.Selection selection, KvClient client, StepPrinter steps)
      throws IOException, InterruptedException {
    try (var _ =
        Interruption.then(() ->
            console.say(
                "kv: the restore is unfinished; repeat the command and add --backup %s --to %s"
                    .formatted(replay.backupId(), replay.to())))) {
      long keys =
          Restore.run(
              replay,
              selection,
              client,
              steps,
              BackupCommand.warnings(console),
              effects -> sayPreview(dataOf(replay), effects, steps));
      endLine(steps);
      printResult(
          BackupCommand.json(replay).with("keys", keys),
          "restored %s; keys: %s".formatted(dataOf(replay), Units.count(keys)));
    }
  }

  /// Runs a restore into a cluster that is in use, and returns the exit code.
  private int repair(Replay replay, LiveRestore restore, @Nullable Undo undo, StepPrinter steps)
      throws InterruptedException {
    Json.Struct json = BackupCommand.json(replay).with("refused", Json.texts(restore.leftOut()));
    String what = "the missing keys of " + replay.at() + " from backup " + replay.backupId();
    if (undo != null) {
      json = json.with("undo", undo.interval().toString());
      what = "the keys that changed in " + undo.interval();
    }
    RestoreEffects effects = restore.preview();
    if (isDryRun) {
      printDryRun(json, what, effects, steps);
    } else {
      sayPreview(what, effects, steps);
      try (var _ =
          Interruption.then(() ->
              console.say(
                  "kv: the restore is unfinished; repeat the command with "
                      + restore.sameAgain()))) {
        effects = restore.run();
      }
      endLine(steps);
      printResult(
          json.with("keys", effects.writes()).with("effects", EffectsForm.json(effects)),
          "restored %s; %s".formatted(what, EffectsForm.summary(effects)));
    }
    return warnOfRest(replay, restore.leftOut(), effects);
  }

  /// Says what a repair has left undone, and returns the exit code for that.
  private int warnOfRest(Replay replay, List<String> leftOut, RestoreEffects effects) {
    leftOut.forEach(BackupCommand.warnings(console));
    boolean keepsTransactions = effects.count(Effect.TRANSACTION) > 0;
    if (keepsTransactions) {
      console.say(
          "kv: some keys are not taken back, because their transactions also wrote keys that stay: outside of --keyspace and --prefix, changed since, or leased. Widen the selection, or add --split-transactions");
    }
    List<RestoreEffects.Key> split = effects.first(Effect.SPLIT);
    if (!split.isEmpty()) {
      console.say(
          "kv: keys of transactions were written while the undo ran, and stay. But %s other keys of these transactions were taken back, so check them. The first is '%s' in keyspace %s"
              .formatted(
                  Units.count(effects.count(Effect.SPLIT)),
                  Utf8.visible(split.getFirst().key().array()),
                  split.getFirst().keyspace()));
    }
    if (isMissingOnly && effects.writes() == 0 && !moment.hasTo() && moment.backup() == null) {
      console.say(
          "kv: %s is the last moment in the repository, and may be after the mistake. Choose an earlier one with --to; kv backup log shows when keys were deleted"
              .formatted(replay.at()));
    }
    return keepsTransactions || !split.isEmpty() || !leftOut.isEmpty()
        ? BackupExitCodes.of(console).incomplete()
        : ExitCode.OK;
  }

  /// Clears the line of progress on a terminal. Later steps can still be shown.
  private static void endLine(StepPrinter steps) {
    steps.close();
  }

  private static String dataOf(Replay replay) {
    return "the data of %s from backup %s".formatted(replay.at(), replay.backupId());
  }

  /// Uses the standard error, because scripts expect only the result on the standard output.
  private void sayPreview(String what, RestoreEffects effects, StepPrinter steps) {
    endLine(steps);
    console.say("restoring " + what);
    EffectsForm.lines(effects, "will").forEach(console::say);
  }

  private void printDryRun(
      Json.Struct json, String what, RestoreEffects effects, StepPrinter steps) {
    endLine(steps);
    printResult(
        json.with("dry_run", true).with("effects", EffectsForm.json(effects)),
        "would restore %s\n%s\nNothing was changed."
            .formatted(what, String.join("\n", EffectsForm.lines(effects, "would"))));
  }
}
