package io.ringhold.cli.backup;

import io.ringhold.backup.Replay;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.JsonOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "verify",
    header = "Restores into a scratch directory, and compares digests. Needs no cluster.")
final class BackupVerifyCommand implements Callable<Integer> {
  private final Console console;

  @Mixin private final MomentOption moment = new MomentOption();

  @Mixin private final RepositoryOption location = new RepositoryOption();
  @Mixin private final JsonOption output = new JsonOption();

  BackupVerifyCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    try (var repository = location.open(console);
        var steps = new StepPrinter(console);
        var replay = Replay.verified(repository, moment.of(repository), moment.scratch(), steps)) {
      int exitCode = BackupCommand.warnOfLacks(console, replay);
      console.line(
          output.json()
              ? BackupCommand.json(replay).toString()
              : "%s: the data of %s can be restored from backup %s"
                  .formatted(
                      exitCode == ExitCode.OK ? "OK" : "INCOMPLETE",
                      replay.at(),
                      replay.backupId()));
      return exitCode;
    }
  }
}
