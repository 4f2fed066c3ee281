package io.ringhold.cli.status;

import io.ringhold.cli.display.Table;
import io.ringhold.client.NodeStatus;
import io.ringhold.tooling.console.Console;
import io.ringhold.tooling.console.Units;
import io.ringhold.tooling.json.Json;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/// Shows the cache misses, disk waits and write amplification of the nodes in `kv status`.
final class StorageReport {
  private static final String NOTHING = "-";

  private StorageReport() {}

  /// Prints a line for each node that reports these figures, and nothing if none does.
  static void print(List<NodeStatus> nodes, Console console) {
    if (nodes.stream().allMatch(node -> node.storage() == null)) {
      return;
    }
    var table = new Table("SINCE ITS START", "CACHE MISSES", "DISK WAITS", "WRITE AMPLIFICATION");
    for (NodeStatus node : nodes) {
      if (node.storage() instanceof NodeStatus.Storage storage) {
        table.line(node.node(), misses(storage), waits(storage), amplification(storage));
      }
    }
    console.line("");
    table.printTo(console);
  }

  private static String misses(NodeStatus.Storage storage) {
    long reads = storage.cacheHits() + storage.cacheMisses();
    return reads == 0
        ? NOTHING
        : "%s of %s"
            .formatted(Units.percent((double) storage.cacheMisses() / reads), Units.count(reads));
  }

  private static String waits(NodeStatus.Storage storage) {
    return storage.diskWaits() == 0
        ? NOTHING
        : String.format(
            Locale.ROOT,
            "%,d of %.1f ms each",
            storage.diskWaits(),
            storage.diskWaitTime().toNanos() / 1e6 / storage.diskWaits());
  }

  private static String amplification(NodeStatus.Storage storage) {
    OptionalDouble times = storage.writeAmplification();
    return times.isEmpty()
        ? NOTHING
        : String.format(
            Locale.ROOT, "%.1f times %s", times.getAsDouble(), Units.bytes(storage.flushedBytes()));
  }

  static Json json(NodeStatus.@Nullable Storage storage) {
    if (storage == null) {
      return new Json.Null();
    }
    OptionalDouble times = storage.writeAmplification();
    return Json.object()
        .with("cache_hits", storage.cacheHits())
        .with("cache_misses", storage.cacheMisses())
        .with("disk_waits", storage.diskWaits())
        .with("disk_wait_millis", storage.diskWaitTime().toMillis())
        .with("flushed_bytes", storage.flushedBytes())
        .with("compacted_bytes", storage.compactedBytes())
        .with(
            "write_amplification",
            times.isEmpty()
                ? new Json.Null()
                : new Json.Numeral(String.format(Locale.ROOT, "%.2f", times.getAsDouble())));
  }
}
