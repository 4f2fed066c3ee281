package io.ringhold.cli.data;

import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.options.ClientCommand;
import io.ringhold.cli.options.KeyspaceOption;
import io.ringhold.cli.options.RangeOption;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.Change;
import io.ringhold.client.Entry;
import io.ringhold.client.KvException;
import io.ringhold.client.ScanRange;
import io.ringhold.client.Watch;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Failure;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "watch",
    header = "Prints changes as they happen, until Ctrl-C.",
    description = {
      "Each line is put or del, the key and the value, with tabs between them.",
      "At the end kv prints the position from which you can continue."
    })
public final class WatchCommand extends ClientCommand {
  @Parameters(arity = "0..1", paramLabel = "KEY", description = "Only this key.")
  private @Nullable String key;

  @Option(
      names = "--position",
      paramLabel = "P",
      description = "Continue an earlier watch (default: start now).")
  private volatile String position = Watch.FROM_NOW;

  @Option(
      names = "--after",
      paramLabel = "VERSION",
      description = "Begin after this version. For one KEY, or a --prefix with a whole {tag}.")
  private @Nullable Long after;

  @Option(names = "--old", description = "Also print the value before each change.")
  private boolean oldValues;

  @Mixin private final RangeOption keys = new RangeOption();
  @Mixin private final KeyspaceOption keyspace = new KeyspaceOption();

  public WatchCommand(Console console) {
    super(console);
  }

  @Override
  public Integer call() {
    if (key != null && !keys.isAll()) {
      throw Failure.usage("give either a KEY, or a range with --prefix, --from and --to");
    }
    ScanRange range = key == null ? keys.range() : ScanRange.key(Utf8.bytes(key));
    try (var client = connection.open();
        var watch =
            after != null && position.isEmpty()
                ? client.watchAfter(keyspace.name(), range, after, oldValues)
                : client.watch(keyspace.name(), range, position, oldValues);
        var _ = Interruption.then(this::sayPosition)) {
      if (!connection.json()) {
        console.say("kv: watching; Ctrl-C ends it");
      }
      while (true) {
        if (connection.json() && !position.equals(watch.position())) {
          console.line(Json.object().with("position", watch.position()));
        }
        console.flush();
        position = watch.position();
        watch.nextPage().forEach(change -> print(change, watch.transactionOf(change)));
      }
    } catch (KvException e) {
      if (e.kind() != KvException.Kind.REFUSED) {
        sayPosition();
      }
      throw e;
    }
  }

  private void sayPosition() {
    if (!position.isEmpty() && !connection.json()) {
      console.say("kv: to continue, add --position " + position);
    }
  }

  private void print(Change change, String transaction) {
    byte[] value = change.value();
    byte[] old = change.oldValue();
    if (connection.json()) {
      Json.Struct json =
          value == null
              ? RecordForm.of(change.key()).with("version", change.version())
              : ScanCommand.json(
                  new Entry(change.key(), value, change.version(), change.expiresAt()));
      json.with("deleted", value == null).with("written_at_ms", change.writtenAt().toEpochMilli());
      if (!transaction.isEmpty()) {
        json.with("transaction", transaction);
      }
      if (change.oldValueUnknown()) {
        json.with("old_value_unknown", true);
      }
      console.line(old == null ? json : RecordForm.with(json, "old_value", old));
    } else {
      console.line(
          (value == null ? "del\t" : "put\t")
              + Utf8.visible(change.key())
              + (value == null ? "" : "\t" + Utf8.visible(value))
              + (change.oldValueUnknown() ? "\told value unknown" : "")
              + (old == null ? "" : "\twas " + Utf8.visible(old)));
    }
  }
}
