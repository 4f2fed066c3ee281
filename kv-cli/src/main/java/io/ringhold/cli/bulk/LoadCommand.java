package io.ringhold.cli.bulk;

import io.ringhold.cli.bulk.Loader.Trouble;
import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.display.Meter;
import io.ringhold.cli.display.Progress;
import io.ringhold.cli.options.Connection;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.records.InputFile;
import io.ringhold.cli.records.JsonLine;
import io.ringhold.cli.records.MalformedException;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.ClusterMap;
import io.ringhold.client.KvException;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "load",
    header = "Stores the records of a file.",
    description = {
      "Each line is a JSON object. The file can be in gzip.",
      "  {\"key\":\"pkg/vim\",\"value\":{\"Section\":\"editors\"}}",
      "A string is stored as its UTF-8 bytes. Any other value is stored as canonical JSON text:",
      "members sorted by name, no whitespace, as few escapes as possible, numbers as written.",
      "Use \"key_base64\" and \"value_base64\" for other bytes.",
      "A value expires at \"expires_at_ms\", or after \"ttl\" seconds or \"ttl_ms\". Records that have",
      "expired are skipped.",
      "",
      "If two records have the same key, the later one is stored. When a shard loses its leader,",
      "the load waits for the next one. You can load the same file again: it writes the same",
      "values."
    })
public final class LoadCommand implements Callable<Integer> {
  private final Console console;
  private final InstantSource clock;
  private long expired;

  @Parameters(paramLabel = "FILE", description = "The file, or - for stdin.")
  private String file = "";

  @Option(
      names = {"--retry-for", "--patience"},
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "How long to retry when the cluster does not answer (default: ${DEFAULT-VALUE}).")
  private Duration retryFor = Duration.ofSeconds(60);

  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();
  @Mixin private final Connection connection;

  public LoadCommand(Console console, InstantSource clock) {
    this.clock = clock;
    this.console = console;
    connection = new Connection(console);
  }

  @Override
  public Integer call() throws InterruptedException {
    try (var in = InputFile.openUnpacked(file, console.in())) {
      ClusterMap map;
      // With the usual timeout: where there is no cluster at all, the user learns it soon.
      try (var client = connection.open()) {
        map = client.clusterMap();
      }
      var stored = new Meter(System::nanoTime);
      try (var client = connection.open(retryFor);
          var progress =
              connection.json()
                  ? null
                  : Progress.start(console, "load", stored, () -> fractionStored(in, stored));
          var _ = Interruption.then(() -> interrupted(progress, stored))) {
        load(in, new Loader(client, keyspace.name(), map, stored, clock), stored);
      }
      summarize(stored);
    }
    return ExitCode.OK;
  }

  /// How much of the file is stored. Like [InputFile#fractionRead], but without the records that
  /// still wait in a lane.
  private static double fractionStored(InputFile in, Meter stored) {
    return in.fractionRead() * stored.done() / Math.max(1, in.line());
  }

  private void load(InputFile in, Loader loader, Meter stored) throws InterruptedException {
    Failure malformed = read(in, loader);
    Trouble trouble = loader.finish();
    String count = Units.count(stored.done());
    if (trouble != null && trouble.line() > 0) {
      throw Failure.refused(
          "%s line %d was refused: %s; the other %s records read so far are stored; correct the line and load the file again, which is safe"
              .formatted(in.name(), trouble.line(), sentence(trouble.cause()), count));
    }
    if (trouble != null) {
      throw Failure.of(
          ExitCode.of(trouble.cause().kind()),
          "gave up after %s: %s; %s records are stored; load the file again when the cluster answers, which is safe"
              .formatted(Units.duration(retryFor), sentence(trouble.cause()), count));
    }
    if (malformed != null) {
      throw Failure.usage(
          "%s; the %s records before it are stored; correct the line and load the file again, which is safe"
              .formatted(malformed.getMessage(), count));
    }
  }

  /// Returns what ended the reading early, if it was the file itself.
  private @Nullable Failure read(InputFile in, Loader loader) throws InterruptedException {
    try {
      for (byte[] line = in.readLine(); line != null; line = in.readLine()) {
        try {
          Instant now = clock.instant();
          RecordForm.Parsed record = RecordForm.parse(JsonLine.parse(line), now);
          if (record.hasExpired(now)) {
            expired++;
          } else if (!loader.add(in.line(), record)) {
            return null;
          }
        } catch (MalformedException e) {
          return in.malformed(e.what());
        }
      }
      return null;
    } catch (Failure unreadable) {
      return unreadable;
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

  private void summarize(Meter stored) {
    if (connection.json()) {
      console.line(
          Json.object()
              .with("records", stored.done())
              .with("expired", expired)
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
                  expired == 0 ? "" : "; expired and skipped: " + Units.count(expired)));
    }
  }
}
