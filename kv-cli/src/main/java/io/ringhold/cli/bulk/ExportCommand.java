package io.ringhold.cli.bulk;

import io.ringhold.cli.csv.CsvOutput;
import io.ringhold.cli.csv.FormatOption;
import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.display.Meter;
import io.ringhold.cli.display.Progress;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.options.RangeOption;
import io.ringhold.cli.options.ReadLevelOption;
import io.ringhold.cli.options.SnapshotOption;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.cli.status.ClusterView;
import io.ringhold.client.KvClient;
import io.ringhold.client.KvException;
import io.ringhold.client.NodeStatus.Replica;
import io.ringhold.client.Scan;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "export",
    header = "Writes entries, sorted by key, in the form that load reads.",
    description = {
      "A value that is the canonical text of a JSON object, array, number, true, false or null is",
      "written as JSON. Other text is written as a string. Bytes that are not UTF-8 are written as",
      "key_base64 and value_base64. A value with a time to live gets expires_at_ms.",
      "Leases, and the keys that are attached to them, are left out.",
      "A table (--format) has the columns key, value and expires_at_ms.",
      "",
      "It reads one state of a STRONG keyspace, unless you give --no-snapshot or a read level.",
      "FILE appears only when it is complete, and only you can read a new one. It is compressed if",
      "its name ends in .gz. A device or a pipe is written to directly; if the export fails, its",
      "last line says INCOMPLETE."
    })
public final class ExportCommand extends ClientCommand {
  /// How often an export to a file begins, if it keeps losing its snapshot.
  private static final int ATTEMPTS_MAX = 3;

  /// How long an interrupted export waits for the reader of a full pipe to take its last line.
  private static final Duration LAST_LINE_WAIT = Duration.ofSeconds(2);

  private boolean hasTakenSnapshot;

  /// @param leased how many keys were left out because they belong to a lease
  /// @param columnsLeftOut see [TableForm#leftOut]
  private record Summary(Meter written, long leased, List<String> columnsLeftOut) {}

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      defaultValue = "-",
      description = "The file, or - for stdout (default).")
  private String file = "-";

  @Option(
      names = "--columns",
      paramLabel = "NAME,...",
      hideParamSyntax = true,
      split = ",",
      description = "With --format: a column for each of these members of the values.")
  private List<String> columns = List.of();

  @Mixin private final FormatOption format = new FormatOption();
  @Mixin private final RangeOption keys = new RangeOption();
  @Mixin private final ReadLevelOption level = new ReadLevelOption();
  @Mixin private final SnapshotOption snapshot = new SnapshotOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public ExportCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (format.separator() == null && !columns.isEmpty()) {
      throw Failure.usage("--columns needs --format csv or --format tsv");
    }
    snapshot.refuseWith(level);
    // The name cannot choose the format: scripts have always got JSON under any name.
    if (format.separator() == null
        && file.matches("(?i).*\\.[ct]sv(\\.gz)?")
        && !connection.json()) {
      console.say("kv: " + file + " gets lines of JSON; for a table, add --format csv or tsv");
    }
    summarize(OutputFile.isStream(file) ? exportOnce() : exportToFile());
    return ExitCode.OK;
  }

  /// Exports to a regular file, and begins again if the snapshot ends or a part of it stays away.
  private Summary exportToFile() throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return exportOnce();
      } catch (KvException e) {
        boolean hasLostSnapshot =
            e.reason().equals("SNAPSHOT_ENDED")
                || (hasTakenSnapshot && e.kind() == KvException.Kind.UNAVAILABLE);
        if (!hasLostSnapshot) {
          throw e;
        }
        if (attempt == ATTEMPTS_MAX) {
          throw reworded(
              e,
              "the export lost its snapshot %d times, so %s was not written; try again when the cluster is whole, or give --no-snapshot: %s"
                  .formatted(attempt, file, e.getMessage()));
        }
        if (!connection.json()) {
          console.say("kv: the export has lost its snapshot, and begins again");
        }
      }
    }
  }

  private Summary exportOnce() throws IOException, InterruptedException {
    return OutputFile.isStdout(file)
        ? exportTo(console.out())
        : OutputFile.write(
            file,
            out -> {
              try (var packed = file.endsWith(".gz") ? new GZIPOutputStream(out, 1 << 16) : out) {
                return exportTo(packed);
              }
            });
  }

  private Summary exportTo(OutputStream to) throws IOException, InterruptedException {
    var out = new ExportStream(to);
    boolean isStream = OutputFile.isStream(file);
    try (var _ = isStream ? Interruption.then(() -> abortSoon(out)) : null) {
      try (var client = connection.open()) {
        Summary summary = exportWithProgress(client, out);
        out.finish();
        return summary;
      } finally {
        out.abort();
      }
    }
  }

  private static void abortSoon(ExportStream out) {
    try {
      var _ = Thread.ofPlatform().daemon().start(out::abort).join(LAST_LINE_WAIT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Summary exportWithProgress(KvClient client, OutputStream out)
      throws IOException, InterruptedException {
    long expected = keys.isAll() ? entriesAtMost(client) : 0; // of a part nobody knows
    var written = new Meter(System::nanoTime);
    try (var progress =
            connection.json()
                ? null
                : Progress.start(console, "export", written, () -> fraction(written, expected));
        var _ = Interruption.then(() -> interrupted(progress, written));
        var scan = scan(client)) {
      return export(scan, out, written);
    }
  }

  /// Estimates the number of keys for the progress bar, as the sum of the shard leaders' last
  /// sequence numbers. That is usually too high, because it also counts overwritten writes.
  private static long entriesAtMost(KvClient client) throws InterruptedException {
    ClusterView view = ClusterView.ask(client);
    return view.map().shards().stream()
        .flatMap(shard -> view.leader(shard.shard()).stream())
        .map(Map.Entry::getValue)
        .mapToLong(Replica::lastSequence)
        .sum();
  }

  private static double fraction(Meter written, long expected) {
    return expected <= 0 ? -1 : (double) written.done() / expected;
  }

  private void interrupted(@Nullable Progress progress, Meter written) {
    if (progress != null) {
      progress.close();
    }
    console.say(
        "kv: interrupted after %s records; the export is not complete"
            .formatted(Units.count(written.done())));
  }

  private Summary export(Scan scan, OutputStream out, Meter written) throws IOException {
    var form = new TableForm(columns);
    CsvOutput table =
        format.separator() instanceof Character separator
            ? new CsvOutput(out, separator, form.header())
            : null;
    long leased = 0;
    while (scan.hasNext()) {
      var entry = scan.next();
      if (scan.isLeased(entry)) {
        leased++;
        continue;
      }
      for (byte[] value : entry.values()) {
        if (table == null) {
          out.write(Utf8.bytes(RecordForm.of(entry.key(), value, entry.expiresAt()) + "\n"));
        } else {
          table.write(form.row(entry.key(), value, entry.expiresAt()));
        }
        written.add(1);
      }
    }
    return new Summary(written, leased, form.leftOut());
  }

  /// Scans a snapshot, unless the user declines it or the keyspace is AVAILABLE and so has none.
  private Scan scan(KvClient client) {
    if (!snapshot.isDeclined() && !level.isGiven()) {
      Scan scan = client.scanSnapshot(keyspace.name(), keys.range(), /* keysOnly= */ false);
      try {
        var _ = scan.hasNext(); // The first page takes the snapshot.
        hasTakenSnapshot = true;
        return scan;
      } catch (KvException e) {
        scan.close();
        if (snapshot.isGiven() || !e.reason().equals("WRONG_MODE")) {
          throw e;
        }
      }
    }
    return level.scan(client, keyspace.name(), keys.range());
  }

  private static KvException reworded(KvException e, String message) {
    return new KvException(e.kind(), e.reason(), message, e.metadata(), e);
  }

  private void summarize(Summary done) {
    Meter written = done.written();
    long leased = done.leased();
    List<String> leftOut = done.columnsLeftOut();
    if (connection.json()) {
      String summary =
          Json.object()
              .with("records", written.done())
              .with("leased_left_out", leased)
              .with("millis", written.elapsed().toMillis())
              .with("columns_left_out", Json.texts(leftOut))
              .toString();
      if (OutputFile.isStdout(file)) {
        console.say(summary); // stdout has the records
      } else {
        console.line(summary);
      }
    } else {
      if (!leftOut.isEmpty()) {
        console.say(
            "kv: not in --columns, and so not in the table: "
                + Utf8.visible(Utf8.bytes(String.join(", ", leftOut))));
      }
      console.say(
          "exported %s records in %s (%s/s)%s"
              .formatted(
                  Units.count(written.done()),
                  Units.duration(written.elapsed()),
                  Units.count(written.perSecond()),
                  leased == 0
                      ? ""
                      : "; leases and attached keys left out: " + Units.count(leased)));
    }
  }
}
