package io.ringhold.cli.bulk;

import io.ringhold.cli.bulk.Loader.LoadError;
import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.display.Meter;
import io.ringhold.cli.display.Progress;
import io.ringhold.cli.forms.FormOptions;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.KvException;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "load",
    header = "Stores the records of a file.",
    description = {
      "Reads JSON (lines, an array or a map), CSV, TSV, the exports of etcd and Consul, and what kv",
      "writes with --json, also in gzip. A row with columns of your own becomes a JSON object:",
      "  kv load users.csv --key 'user/{id}' --dry-run",
      "",
      "A record names its key and its value:",
      "  {\"key\":\"pkg/vim\",\"value\":{\"Section\":\"editors\"}}",
      "A string is stored as its UTF-8 bytes. Any other value is stored as canonical JSON text:",
      "members sorted by name, no whitespace, as few escapes as possible, numbers as written.",
      "Use \"key_base64\" and \"value_base64\" for other bytes.",
      "A value expires at \"expires_at_ms\", or after \"ttl\" seconds or \"ttl_ms\". Records that have",
      "expired are skipped.",
      "",
      "A load stores every record, or fails and says what it would lose, as with two records that",
      "have the same key. A file is checked before the first write; a pipe is stored up to the",
      "first such record. When a shard loses its leader, the load waits for the next one. You can",
      "load the same file again: it writes the same values."
    })
public final class LoadCommand extends ClientCommand {
  private static final int SHOWN_MAX = 10;

  private final InstantSource clock;

  @Parameters(paramLabel = "FILE", description = "The file, or - for stdin.")
  private String file = "";

  @Option(
      names = {"--retry-for", "--patience"},
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "How long to retry when the cluster does not answer (default: ${DEFAULT-VALUE}).")
  private Duration retryFor = Duration.ofSeconds(60);

  @Option(
      names = "--dry-run",
      description = "Check the whole file and print its first 10 records. Needs no cluster.")
  private boolean dryRun;

  @Option(
      names = "--last-wins",
      description = "Of the records with the same key, keep the last one instead of failing.")
  private boolean lastWins;

  @Mixin private final FormOptions form = new FormOptions();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public LoadCommand(Console console, InstantSource clock) {
    super(console);
    this.clock = clock;
  }

  @Override
  public Integer call() throws InterruptedException {
    try (var in = InputFile.openUnpacked(file, console.in())) {
      if (dryRun) {
        dryRun(reader(in, LoadRules.USUAL));
      } else {
        checkAndStore(in);
      }
    }
    return ExitCode.OK;
  }

  private RecordReader reader(InputFile in, LoadRules rules) {
    String scratch = console.environment().getOrDefault("TMPDIR", "");
    Path directory = Path.of(scratch.isEmpty() ? System.getProperty("java.io.tmpdir") : scratch);
    return new RecordReader(in, new RecordReader.Settings(form, rules, lastWins, directory), clock);
  }

  private void dryRun(RecordReader reader) throws InterruptedException {
    Failure malformed =
        reader.into(row -> {
          if (reader.records() < SHOWN_MAX) {
            var record = row.record();
            console.line(RecordForm.of(record.key(), record.value(), record.expiresAt()));
          }
          return true;
        });
    console.flush();
    sayNotices(reader);
    if (malformed != null) {
      throw nothingStored(malformed);
    }
    console.say(
        connection.json()
            ? reader
                .withSkipped(Json.object().with("dry_run", true).with("records", reader.records()))
                .toString()
            : "would load %s records%s".formatted(Units.count(reader.records()), reader.skipped()));
  }

  private static Failure nothingStored(Failure cause) {
    return Failure.of(cause.exitCode(), cause.getMessage() + "; nothing was stored");
  }

  private void checkAndStore(InputFile in) throws InterruptedException {
    ClusterMap map;
    LoadRules rules;
    // With the usual timeout: where there is no cluster at all, the user learns it soon.
    try (var client = connection.open()) {
      map = client.clusterMap();
      rules = LoadRules.of(client, keyspace.name());
    }
    InputFile toStore = in;
    if (in.canBeReadTwice()) {
      check(in, reader(in, rules));
      toStore = in.again();
    }
    store(toStore, reader(toStore, rules), map);
  }

  private void check(InputFile in, RecordReader reader) throws InterruptedException {
    var checked = new Meter(System::nanoTime);
    Failure malformed;
    try (var _ =
        connection.json() ? null : Progress.start(console, "check", checked, in::fractionRead)) {
      malformed =
          reader.into(_ -> {
            checked.add(1);
            return true;
          });
    }
    if (malformed != null) {
      sayNotices(reader);
      throw nothingStored(malformed);
    }
  }

  private void store(InputFile in, RecordReader reader, ClusterMap map)
      throws InterruptedException {
    var stored = new Meter(System::nanoTime);
    try (var client = connection.open(retryFor);
        var progress =
            connection.json()
                ? null
                : Progress.start(
                    console, "load", stored, () -> fractionStored(in, reader, stored));
        var _ = Interruption.then(() -> interrupted(progress, stored))) {
      load(in, reader, new Loader(client, keyspace.name(), map, stored, clock), stored);
    } finally {
      sayNotices(reader);
    }
    summarize(reader, stored);
  }

  /// Estimates how much of the file is stored, from 0 to 1; negative if its length is unknown.
  private static double fractionStored(InputFile in, RecordReader reader, Meter stored) {
    return in.fractionRead() * stored.done() / Math.max(1, reader.records());
  }

  private void load(InputFile in, RecordReader reader, Loader loader, Meter stored)
      throws InterruptedException {
    Failure malformed = reader.into(loader::add);
    LoadError error = loader.finish();
    String count = Units.count(stored.done());
    if (error != null && error.line() > 0) {
      throw Failure.refused(
          "%s line %d was refused: %s; the other %s records read so far are stored; correct the line and load the file again, which is safe"
              .formatted(in.name(), error.line(), sentence(error.cause()), count));
    }
    if (error != null) {
      throw Failure.of(
          ExitCode.of(error.cause().kind()),
          "gave up after %s: %s; %s records are stored; load the file again when the cluster answers, which is safe"
              .formatted(Units.duration(retryFor), sentence(error.cause()), count));
    }
    if (malformed != null && stored.done() == 0) {
      throw nothingStored(malformed);
    }
    if (malformed != null) {
      throw Failure.of(
          malformed.exitCode(),
          "%s; the %s records before it are stored; it is safe to load them again"
              .formatted(malformed.getMessage(), count));
    }
  }

  private void sayNotices(RecordReader reader) {
    if (!connection.json()) {
      reader.notices().forEach(notice -> console.say("kv: " + notice));
    }
  }

  private static String sentence(KvException e) {
    String message = String.valueOf(e.getMessage());
    return message.endsWith(".") ? message.substring(0, message.length() - 1) : message;
  }

  private void interrupted(@Nullable Progress progress, Meter stored) {
    if (progress != null) {
      progress.close();
    }
    console.say(
        "kv: interrupted; at least %s records are stored; load the file again to store the rest, which is safe"
            .formatted(Units.count(stored.done())));
  }

  private void summarize(RecordReader reader, Meter stored) {
    if (connection.json()) {
      console.line(
          reader
              .withSkipped(Json.object().with("records", stored.done()))
              .with("millis", stored.elapsed().toMillis())
              .with("records_per_second", stored.perSecond())
              .with("longest_pause_millis", stored.longestPause().toMillis()));
    } else {
      console.line(
          "loaded %s records in %s (%s/s), longest pause %s%s"
              .formatted(
                  Units.count(stored.done()),
                  Units.duration(stored.elapsed()),
                  Units.count(stored.perSecond()),
                  Units.duration(stored.longestPause()),
                  reader.skipped()));
    }
  }
}
