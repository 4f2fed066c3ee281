package io.ringhold.cli.backup;

import io.ringhold.backup.Replay;
import io.ringhold.backup.Restore;
import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "restore",
    header = "Writes the data of a moment to a cluster of any size.",
    description = "It first checks all that it needs, as kv backup verify does.")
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

  @Mixin private final MomentOption moment = new MomentOption();

  @Mixin private final RepositoryOption location = new RepositoryOption();

  BackupRestoreCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (into != null && keyspace == null) {
      throw Failure.usage("--into needs --keyspace");
    }
    var selection = new Restore.Selection(keyspace, into, prefix, replaces);
    try (var repository = location.open(console);
        var client = connection.open();
        var steps = new StepPrinter(console)) {
      var _ = client.clusterMap(); // fails before the long download
      try (var replay =
              Replay.of(repository, moment.of(repository), selection, moment.scratch(), steps);
          var _ =
              Interruption.then(() ->
                  console.say(
                      "kv: the restore is unfinished; repeat the command and add --backup %s --to %s"
                          .formatted(replay.backupId(), replay.to())))) {
        long keys = Restore.run(replay, selection, client, steps, BackupCommand.warnings(console));
        printResult(
            BackupCommand.json(replay).with("keys", keys),
            "restored the data of %s from backup %s; keys: %s"
                .formatted(replay.at(), replay.backupId(), Units.count(keys)));
        return BackupCommand.warnOfLacks(console, replay);
      }
    }
  }
}
