package io.ringhold.cli.backup;

import io.ringhold.backup.BackupRate;
import io.ringhold.cli.options.Sizes;
import io.ringhold.tooling.console.Console;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that limits how fast a backup reads from the nodes.
final class RateOption {
  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      description =
          "Bytes per second for a backup; 0 means no limit (default: $RINGHOLD_BACKUP_RATE, or it slows down when the nodes are busy).")
  private @Nullable String rate;

  BackupRate of(Console console) {
    String size = rate == null ? console.environment().get("RINGHOLD_BACKUP_RATE") : rate;
    return size == null ? new BackupRate.Adaptive() : new BackupRate.Fixed(Sizes.bytes(size));
  }
}
