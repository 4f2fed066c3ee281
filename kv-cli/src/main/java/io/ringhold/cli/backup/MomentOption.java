package io.ringhold.cli.backup;

import io.ringhold.backup.KeyVersion;
import io.ringhold.backup.Replay;
import io.ringhold.backup.Repository;
import io.ringhold.tooling.console.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that choose the backup and point in time to restore, and the scratch directory.
final class MomentOption {
  private static final Pattern SEGMENT = Pattern.compile("log/[^@]+");
  private static final Pattern WRITE = Pattern.compile("(.+)@(\\d{1,18})");

  @Option(
      names = "--to",
      paramLabel = "MOMENT",
      description =
          "A time such as 2026-12-17T07:00:00Z, KEY@VERSION for the time of that write, or a segment log/... that kv has named (default: the last moment).")
  private @Nullable String to;

  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "Use this backup. Without --to, the log is left out.")
  private @Nullable String backup;

  @Option(
      names = "--scratch",
      paramLabel = "DIR",
      description =
          "Needs room for two shards, and for the log since the backup (default: ${DEFAULT-VALUE}).")
  private Path scratch = Path.of(System.getProperty("java.io.tmpdir"));

  Replay.Moment of(Repository repository) throws IOException {
    return to != null && SEGMENT.matcher(to).matches()
        ? new Replay.Moment(backup, null, to)
        : new Replay.Moment(backup, to == null ? null : time(to, repository));
  }

  Path scratch() {
    return scratch;
  }

  private static Instant time(String moment, Repository repository) throws IOException {
    Matcher write = WRITE.matcher(moment);
    if (write.matches()) {
      return new KeyVersion(write.group(1), Long.parseLong(write.group(2))).timeIn(repository);
    }
    try {
      return Instant.ofEpochMilli(Instant.parse(moment).toEpochMilli());
    } catch (DateTimeParseException | ArithmeticException _) {
      throw Failure.usage(
          "'%s' is neither a time such as 2026-12-17T07:00:00Z, nor a write such as user/1@42"
              .formatted(moment));
    }
  }
}
