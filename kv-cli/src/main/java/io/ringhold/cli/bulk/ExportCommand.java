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
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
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
      "Without --snapshot, it can have some concurrent writes and lack others. FILE appears",
      "only when it is complete, but a device or a pipe is written to directly. FILE is",
      "compressed if its name ends in .gz."
    })
public final class ExportCommand extends ClientCommand {
  private static final byte[] NEWLINE = {'\n'};

  /// The last line of a failed `--snapshot` export. Its open quote makes it invalid JSON and CSV.
  private static final String INCOMPLETE = "\"INCOMPLETE: kv export --snapshot failed here\n";

  private long leased;
  private List<String> leftOut = List.of();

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
    try (var client = connection.open()) {
      long expected = keys.isAll() ? entriesAtMost(client) : 0; // of a part nobody knows
      var written = new Meter(System::nanoTime);
      try (var progress =
              connection.json()
                  ? null
                  : Progress.start(console, "export", written, () -> fraction(written, expected));
          var _ = Interruption.then(() -> interrupted(progress, written))) {
        if (OutputFile.isStdout(file)) {
          export(client, console.out(), written);
        } else {
          OutputFile.write(file, out -> exportToFile(client, out, written));
        }
      }
      summarize(written);
    }
    return ExitCode.OK;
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
    console.say("kv: interrupted; " + Units.count(written.done()) + " records were written");
  }

  private void exportToFile(KvClient client, OutputStream to, Meter written) throws IOException {
    try (var out =
        new BufferedOutputStream(
            file.endsWith(".gz") ? new GZIPOutputStream(to, 1 << 16) : to, 1 << 16)) {
      export(client, out, written);
    }
  }

  private void export(KvClient client, OutputStream out, Meter written) throws IOException {
    try (var scan = scan(client)) {
      var form = new TableForm(columns);
      CsvOutput table =
          format.separator() instanceof Character separator
              ? new CsvOutput(out, separator, form.header())
              : null;
      while (scan.hasNext()) {
        var entry = scan.next();
        if (scan.isLeased(entry)) {
          leased++;
          continue;
        }
        for (byte[] value : entry.values()) {
          if (table == null) {
            out.write(Utf8.bytes(RecordForm.of(entry.key(), value, entry.expiresAt()).toString()));
            out.write(NEWLINE);
          } else {
            table.write(form.row(entry.key(), value, entry.expiresAt()));
          }
          written.add(1);
        }
      }
      out.flush();
      leftOut = form.leftOut();
    } catch (KvException e) {
      if (snapshot.isGiven()) {
        markIncomplete(out, e);
      }
      throw e;
    }
  }

  private Scan scan(KvClient client) {
    return snapshot.isGiven()
        ? client.scanSnapshot(keyspace.name(), keys.range(), /* keysOnly= */ false)
        : level.scan(client, keyspace.name(), keys.range());
  }

  /// Appends the [#INCOMPLETE] line, because output to stdout or a pipe cannot be taken back.
  private static void markIncomplete(OutputStream out, KvException cause) {
    try {
      out.write(Utf8.bytes(INCOMPLETE));
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  private void summarize(Meter written) {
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
