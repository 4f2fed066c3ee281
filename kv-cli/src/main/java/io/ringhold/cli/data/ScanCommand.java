package io.ringhold.cli.data;

import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.options.RangeOption;
import io.ringhold.cli.options.ReadLevelOption;
import io.ringhold.cli.options.SnapshotOption;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Entry;
import io.ringhold.client.KvClient;
import io.ringhold.client.Scan;
import io.ringhold.client.ScanRange;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.ExitCode;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.time.Instant;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "scan",
    header = "Prints entries, sorted by key.",
    description = {
      "Each line is a key, a tab and a value. Keys are sorted as unsigned bytes.",
      "Control characters, and bytes that are not text, appear as \\xNN; --json shows every byte.",
      "To get the next page, give the last key of this one to --after (to --to with --reverse)."
    })
public final class ScanCommand extends ClientCommand {
  @Option(names = "--after", paramLabel = "KEY", description = "Start after this key.")
  private String after = "";

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "At most this many entries (default: all).")
  private long limit;

  @Option(names = "--reverse", description = "Start with the last key.")
  private boolean reverse;

  @Option(names = "--keys-only", description = "Fetch and print no values.")
  private boolean keysOnly;

  @Mixin private final RangeOption keys = new RangeOption();
  @Mixin private final ReadLevelOption level = new ReadLevelOption();
  @Mixin private final SnapshotOption snapshot = new SnapshotOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public ScanCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    ScanRange range = range();
    snapshot.refuseWith(level);
    try (var client = connection.open();
        var scan = scan(client, range)) {
      while (scan.hasNext()) {
        Entry entry = scan.next();
        print(entry, scan.isLeased(entry));
      }
    }
    return ExitCode.OK;
  }

  private Scan scan(KvClient client, ScanRange range) {
    if (snapshot.isGiven()) {
      return client.scanSnapshot(keyspace.name(), range, keysOnly);
    }
    return keysOnly
        ? level.scanKeys(client, keyspace.name(), range)
        : level.scan(client, keyspace.name(), range);
  }

  private void print(Entry entry, boolean leased) {
    if (connection.json()) {
      Json.Struct record =
          keysOnly ? RecordForm.of(entry.key()).with("version", entry.version()) : json(entry);
      console.line(leased ? record.with("leased", true) : record);
    } else if (keysOnly) {
      console.line(Utf8.visible(entry.key()));
    } else {
      entry.values().forEach(value -> console.line(line(entry.key(), value)));
    }
  }

  static String line(byte[] key, byte[] value) {
    return Utf8.visible(key) + "\t" + Utf8.visible(value);
  }

  static Json.Struct json(Entry entry) {
    Json.Struct record = RecordForm.of(entry.key(), entry.value()).with("version", entry.version());
    if (!entry.siblings().isEmpty()) {
      record.with("siblings", KeyspaceModes.values(entry.siblings()));
    }
    Instant expiresAt = entry.expiresAt();
    return expiresAt == null ? record : record.with("expires_at_ms", expiresAt.toEpochMilli());
  }

  ScanRange range() {
    if (limit < 0) {
      throw Failure.usage("--limit must be 0 (all) or more, not " + limit);
    }
    ScanRange asked = keys.range();
    byte[] first = asked.from();
    if (!after.isEmpty()) {
      byte[] last = Utf8.bytes(after);
      // The next possible key has a zero byte more.
      first = RangeOption.later(first, Arrays.copyOf(last, last.length + 1));
    }
    return new ScanRange(first, asked.to(), reverse, limit);
  }
}
