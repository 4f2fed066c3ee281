package io.ringhold.cli.backup;

import io.ringhold.backup.Replay;
import io.ringhold.backup.Repository;
import io.ringhold.cli.console.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Which moment is rebuilt, and where.
final class MomentOption {
  @Option(
      names = "--to",
      paramLabel = "TIME",
      description = "The moment, such as 2026-12-17T07:00:00Z (default: the last one).")
  private @Nullable String to;

  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "Use this backup. Without --to, the log is left out.")
  private @Nullable String backup;

  @Option(
      names = "--scratch",
      paramLabel = "DIR",
      description = "Needs room for one copy of the data (default: ${DEFAULT-VALUE}).")
  private Path scratch = Path.of(System.getProperty("java.io.tmpdir"));

  Replay replay(Repository repository, Steps steps) throws IOException {
    try {
      return Replay.of(
          repository,
          new Replay.Moment(backup, to == null ? null : Instant.parse(to)),
          scratch,
          steps);
    } catch (DateTimeParseException _) {
      throw Failure.usage("'" + to + "' is not a time such as 2026-12-17T07:00:00Z");
    }
  }
}
