package io.ringhold.cli.backup;

import io.ringhold.backup.LogShipper;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `kv backup follow`: streams all changes to the repository, for point-in-time restores.
@Command(
    name = "follow",
    header = "Copies all changes to the repository, until Ctrl-C.",
    description = "Start it before a backup. You can then restore any moment after that backup.")
final class BackupFollowCommand extends ClientCommand {
  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "The pause between two uploads (default: 5s).")
  private Duration every = Duration.ofSeconds(5);

  @Mixin private final RepositoryOption location = new RepositoryOption();

  BackupFollowCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (var repository = location.open(console);
        var client = connection.open();
        var shipper =
            new LogShipper(client.options(), repository, BackupCommand.warnings(console))) {
      while (true) {
        Thread.sleep(ship(shipper) ? Duration.ZERO : every);
      }
    }
  }

  /// Uploads changes once. Returns whether more are waiting, or false after printing an I/O error.
  private boolean ship(LogShipper shipper) throws InterruptedException {
    try {
      LogShipper.Shipped shipped = shipper.ship();
      long behindMs = Math.max(0, Duration.between(shipped.until(), Instant.now()).toMillis());
      printResult(
          Json.object()
              .with("until", shipped.until().toString())
              .with("changes", shipped.changes())
              .with("behind_ms", behindMs),
          "stored until %s, %d ms ago; new changes: %s"
              .formatted(shipped.until(), behindMs, Units.count(shipped.changes())));
      console.flush();
      return shipped.more();
    } catch (IOException e) {
      console.say("kv: the newest changes are not stored yet; trying again: " + e.getMessage());
      return false;
    }
  }
}
