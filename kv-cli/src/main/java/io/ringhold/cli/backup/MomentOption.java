package io.ringhold.cli.backup;

import io.ringhold.backup.KeyVersion;
import io.ringhold.backup.Replay;
import io.ringhold.backup.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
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
          "A time such as "
              + Times.FORMS
              + "; KEY@VERSION for the time of that write; or a segment log/... that kv has named (default: the last moment).")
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

  /// Returns the moment for a command that prints it with its result, and changes nothing before.
  Replay.Moment of(Repository repository) throws IOException {
    return of(repository, new Times(Instant.now(), ZoneId.systemDefault(), _ -> {}));
  }

  Replay.Moment of(Repository repository, Times times) throws IOException {
    return to != null && SEGMENT.matcher(to).matches()
        ? new Replay.Moment(backup, null, to)
        : new Replay.Moment(backup, to == null ? null : time(to, repository, times));
  }

  boolean hasTo() {
    return to != null;
  }

  @Nullable String backup() {
    return backup;
  }

  Path scratch() {
    return scratch;
  }

  private static Instant time(String moment, Repository repository, Times times)
      throws IOException {
    Matcher write = WRITE.matcher(moment);
    return write.matches()
        ? new KeyVersion(write.group(1), Long.parseLong(write.group(2))).timeIn(repository)
        : times.instant(moment);
  }
}
