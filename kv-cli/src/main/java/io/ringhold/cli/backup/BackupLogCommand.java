package io.ringhold.cli.backup;

import io.ringhold.backup.ChangeGroup;
import io.ringhold.backup.Interval;
import io.ringhold.backup.LogSummary;
import io.ringhold.backup.Repository;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.JsonOption;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "log",
    header = "Shows when keys were changed. Needs no cluster.",
    description = {
      "Each line has the puts or the deletes of one keyspace that came close together. Give its",
      "interval to kv backup restore --undo to take them back."
    })
final class BackupLogCommand implements Callable<Integer> {
  /// Steady traffic can have more changes than a mass delete, but not as many at once.
  private static final Comparator<ChangeGroup> BY_INTENSITY =
      Comparator.comparingLong(ChangeGroup::peak).thenComparingLong(ChangeGroup::changes);

  private final Console console;

  @Option(names = "--keyspace", paramLabel = "NAME", description = "Only this keyspace.")
  private @Nullable String keyspace;

  @Option(names = "--prefix", paramLabel = "P", description = "Only keys that begin with this.")
  private String prefix = "";

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description = "A time such as " + Times.FORMS + " (default: the start of the log).")
  private @Nullable String from;

  @Option(names = "--to", paramLabel = "TIME", description = "Default: the end of the log.")
  private @Nullable String to;

  @Option(
      names = "--scratch",
      paramLabel = "DIR",
      description = "Holds the counts meanwhile (default: ${DEFAULT-VALUE}).")
  private Path scratch = Path.of(System.getProperty("java.io.tmpdir"));

  @Mixin private final RepositoryOption location = new RepositoryOption();
  @Mixin private final JsonOption output = new JsonOption();

  private LogSummary.@Nullable Row heaviestDelete;
  private long rows;

  BackupLogCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException {
    Times times = Times.of(console);
    Interval interval =
        Times.interval(
            from == null ? Instant.ofEpochMilli(Long.MIN_VALUE) : times.instant(from),
            to == null ? Instant.ofEpochMilli(Long.MAX_VALUE) : times.instant(to));
    var query = new LogSummary.Query(keyspace, prefix, interval);
    try (var repository = location.open(console);
        var summary = read(repository, query)) {
      if (output.json()) {
        printJson(summary);
      } else {
        printTable(summary);
      }
      return warnOfLacks(summary);
    }
  }

  private LogSummary read(Repository repository, LogSummary.Query query) throws IOException {
    try (var steps = new StepPrinter(console)) {
      return LogSummary.of(repository, query, scratch, steps);
    }
  }

  private void printJson(LogSummary summary) {
    summary.forEach(row ->
        console.line(
            Json.object()
                .with("interval", row.group().interval().toString())
                .with("from", row.group().interval().from().toString())
                .with("until", row.group().interval().until().toString())
                .with("keyspace", row.keyspace())
                .with("change", row.deletes() ? "delete" : "put")
                .with("count", row.group().changes())
                .with("prefix", row.group().prefix())
                .with("first", RecordForm.of(row.group().firstKey().array()))
                .with("last", RecordForm.of(row.group().lastKey().array()))));
    console.line(
        Json.object()
            .with("log_from", summary.logged().from().toString())
            .with("log_until", summary.logged().until().toString())
            .with("gaps", Json.texts(summary.gaps().stream().map(Interval::toString).toList()))
            .with("damaged", Json.texts(summary.damaged()))
            .with("available", Json.texts(summary.available())));
  }

  /// Prints each row as it comes, because there may be too many to align them in memory.
  private void printTable(LogSummary summary) {
    int width = summary.keyspaces().stream().mapToInt(String::length).reduce(8, Math::max);
    String form = "%-50s  %-" + width + "s  %-6s  %11s  %s";
    summary.forEach(row -> {
      if (rows++ == 0) {
        console.line(form.formatted("INTERVAL", "KEYSPACE", "CHANGE", "COUNT", "KEYS"));
      }
      ChangeGroup group = row.group();
      console.line(
          form.formatted(
              group.interval(),
              row.keyspace(),
              row.deletes() ? "delete" : "put",
              Units.count(group.changes()),
              keys(group)));
      if (row.deletes()
          && (heaviestDelete == null || BY_INTENSITY.compare(group, heaviestDelete.group()) >= 0)) {
        heaviestDelete = row;
      }
    });
    console.line(
        "%sThe log reaches from %s to %s."
            .formatted(
                rows == 0 ? "There are no such changes. " : "",
                summary.logged().from(),
                summary.logged().until()));
    if (heaviestDelete != null && heaviestDelete.group().changes() > 1) {
      printUndo(heaviestDelete);
    }
  }

  private static String keys(ChangeGroup group) {
    String first = Utf8.visible(group.firstKey().array());
    return group.firstKey().equals(group.lastKey())
        ? first
        : first + " ... " + Utf8.visible(group.lastKey().array());
  }

  private void printUndo(LogSummary.Row row) {
    String common = row.group().prefix();
    console.line(
        "The heaviest burst has %s deletes. To see what undoing it would change, add to kv backup restore REPOSITORY:"
            .formatted(Units.count(row.group().changes())));
    console.line(
        "  --keyspace %s%s --undo %s --dry-run"
            .formatted(
                row.keyspace(),
                common.isEmpty() ? "" : " --prefix='" + common.replace("'", "'\\''") + "'",
                row.group().interval()));
  }

  private int warnOfLacks(LogSummary summary) {
    var warnings = BackupCommand.warnings(console);
    if (!summary.available().isEmpty()) {
      warnings.accept(
          "the changes of AVAILABLE keyspaces are not shown: "
              + String.join(", ", summary.available()));
    }
    for (String name : summary.damaged()) {
      warnings.accept("the object %s is damaged, so its changes are not shown".formatted(name));
    }
    for (Interval gap : summary.gaps()) {
      warnings.accept("the log has a gap, so changes in %s are not shown".formatted(gap));
    }
    return summary.damaged().isEmpty() && summary.gaps().isEmpty()
        ? ExitCode.OK
        : BackupExitCodes.of(console).incomplete();
  }
}
