package io.ringhold.cli.data;

import io.ringhold.cli.display.Interruption;
import io.ringhold.cli.display.Meter;
import io.ringhold.cli.display.Progress;
import io.ringhold.cli.options.RangeOption;
import io.ringhold.cli.options.SnapshotOption;
import io.ringhold.cli.records.RecordForm;
import io.ringhold.client.KvClient;
import io.ringhold.client.ReadLevel;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.console.Utf8;
import io.ringhold.tooling.json.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts or deletes the keys of a range, and shows how far it is.
record RangeOperations(
    Console console, boolean json, KvClient client, String keyspace, RangeOption keys) {
  private static final int SHOWN_MAX = 10;

  long count(SnapshotOption snapshot) {
    var counted = new Meter(System::nanoTime);
    try (var _ = progress("count", counted)) {
      return explained(
          snapshot.isGiven()
              ? client.countSnapshot(keyspace, keys.range(), counted::reach)
              : snapshot.isDeclined()
                  ? client.countWithoutSnapshot(keyspace, keys.range(), counted::reach)
                  : client.count(keyspace, keys.range(), counted::reach));
    }
  }

  void dryRunDelete() {
    List<byte[]> first = new ArrayList<>();
    // With a level, so that an AVAILABLE keyspace refuses this as it would the deletion.
    try (var scan =
        client.scanKeys(keyspace, keys.range().limit(SHOWN_MAX), ReadLevel.LINEARIZABLE)) {
      scan.forEachRemaining(entry -> first.add(entry.key()));
    }
    long count = count(new SnapshotOption());
    if (json) {
      var records = Json.array(first, RecordForm::of);
      console.line(
          Json.object().with("dry_run", true).with("would_delete", count).with("first", records));
    } else {
      first.forEach(key -> console.line(Utf8.visible(key)));
      console.line(
          (count > first.size() ? "...\n" : "") + "would delete " + ResultFormat.keys(count));
    }
  }

  void delete() {
    var deleted = new Meter(System::nanoTime);
    try (var progress = progress("del", deleted);
        var _ = Interruption.then(() -> interrupted(progress, deleted))) {
      deleted.reach(explained(client.deleteRange(keyspace, keys.range(), deleted::reach)));
    }
    if (json) {
      console.line(
          Json.object()
              .with("deleted", deleted.done())
              .with("millis", deleted.elapsed().toMillis()));
    } else {
      console.line(
          "deleted "
              + ResultFormat.keys(deleted.done())
              + " in "
              + Units.duration(deleted.elapsed()));
    }
  }

  private @Nullable Progress progress(String verb, Meter meter) {
    return json ? null : Progress.start(console, verb, meter, () -> -1);
  }

  private long explained(long found) {
    if (found == 0 && keys.looksLikeAPattern() && !json) {
      console.say(
          "kv: no key has this prefix. It is taken literally, so leave out the * or % at its end");
    }
    return found;
  }

  private void interrupted(@Nullable Progress progress, Meter deleted) {
    if (progress != null) {
      progress.close();
    }
    console.say(
        "kv: interrupted after deleting at least %s; run the command again to delete the rest"
            .formatted(ResultFormat.keys(deleted.done())));
  }
}
