package io.ringhold.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The figures of one scenario of the part `large`, and the gates that judge them.
///
/// @param failure why the scenario did not end; its figures then cover the time until that
/// @param absence how long the follower was away in `absence`
/// @param recovery the longest time from a node's start or a rebalance until the cluster was whole
/// @param shardBytes the size of the replicas that had to be copied
record LargeResult(
    LargeScenario scenario,
    Optional<String> failure,
    Duration absence,
    Duration recovery,
    long shardBytes,
    Nodes nodes,
    Writers writers)
    implements Finding {
  private static final int RECOVERY_PER_ABSENCE_MAX = 3;
  private static final double DISK_RATIO_MAX = 1.3;
  private static final double SENT_PER_SHARD_BYTE_MAX = 1.5;
  private static final double SHARE_TARGET = 0.7;

  /// What the nodes did. The bytes are those of tables, and of all nodes together.
  ///
  /// @param diskRatio the highest size of the follower's directory, over the mean of the others
  /// @param heapMib the highest heap of any node after a garbage collection
  record Nodes(long receivedBytes, long sentBytes, double diskRatio, long heapMib) {}

  /// What the writers saw.
  ///
  /// @param before acknowledged puts a second before the scenario
  /// @param during acknowledged puts a second during its recoveries
  /// @param writtenBytes keys and values from the scenario's beginning to its last recovery's end
  record Writers(
      double before, double during, long writtenBytes, Duration longestPause, long failed) {
    double share() {
      return during / Math.max(1, before);
    }
  }

  record Gate(String name, boolean passed, String figures) {}

  List<Gate> gates() {
    var gates = new ArrayList<Gate>();
    gates.add(
        new Gate(
            "ends",
            failure.isEmpty(),
            failure.orElse(
                String.format(
                    Locale.ROOT, "whole after %.1f s, and no node exited", seconds(recovery)))));
    gates.addAll(
        switch (scenario) {
          case ABSENCE -> List.of(noTables(), catchUp(), disk());
          case ROLL ->
              List.of(
                  noTables(),
                  new Gate("requests", writers.failed() == 0, writers.failed() + " failed"));
          case REBUILD, REBUILD_LIMITED, GROW, GROW_LIMITED -> List.of(sent());
          case ENTRIES -> List.<Gate>of();
        });
    return gates;
  }

  private Gate noTables() {
    return new Gate(
        "tables",
        nodes.receivedBytes() == 0,
        String.format(Locale.ROOT, "%,d bytes received (at most 0)", nodes.receivedBytes()));
  }

  private Gate catchUp() {
    Duration limit = absence.multipliedBy(RECOVERY_PER_ABSENCE_MAX);
    return new Gate(
        "catch-up",
        failure.isEmpty() && recovery.compareTo(limit) <= 0,
        String.format(Locale.ROOT, "%.1f s (at most %.1f)", seconds(recovery), seconds(limit)));
  }

  private Gate disk() {
    return new Gate(
        "disk",
        nodes.diskRatio() <= DISK_RATIO_MAX,
        String.format(
            Locale.ROOT,
            "%.2f times that of the others (at most %.1f)",
            nodes.diskRatio(),
            DISK_RATIO_MAX));
  }

  private Gate sent() {
    double limit = SENT_PER_SHARD_BYTE_MAX * shardBytes + writers.writtenBytes();
    return new Gate(
        "sent",
        nodes.sentBytes() <= limit,
        String.format(
            Locale.ROOT,
            "%,.0f MB (at most %,.0f: %.1f times %,.0f MB of shards, plus %,.0f MB of writes)",
            nodes.sentBytes() / 1e6,
            limit / 1e6,
            SENT_PER_SHARD_BYTE_MAX,
            shardBytes / 1e6,
            writers.writtenBytes() / 1e6));
  }

  boolean passed() {
    return gates().stream().allMatch(Gate::passed);
  }

  @Override
  public String line() {
    var lines = new ArrayList<String>();
    lines.add(scenario + (passed() ? ": passed" : ": FAILED"));
    for (Gate gate : gates()) {
      lines.add(row(gate.passed() ? "ok" : "FAILED", gate.name(), gate.figures()));
    }
    lines.add(
        row(
            writers.share() >= SHARE_TARGET ? "ok" : "missed",
            "writers",
            String.format(
                Locale.ROOT,
                "%.2f of the rate before (target %.1f): %,.0f of %,.0f puts/s; longest pause %,d ms; %d failed",
                writers.share(),
                SHARE_TARGET,
                writers.during(),
                writers.before(),
                writers.longestPause().toMillis(),
                writers.failed())));
    lines.add(
        row(
            "",
            "nodes",
            String.format(
                Locale.ROOT,
                "%,.0f MB of tables received; at most %d MiB of heap after GC",
                nodes.receivedBytes() / 1e6,
                nodes.heapMib())));
    return String.join("\n", lines);
  }

  @Override
  public String json() {
    return String.format(
        Locale.ROOT,
        "{\"store\":\"ringhold\",\"workload\":\"large-%s\",\"passed\":%b,\"failed_gates\":[%s],\"recovery_millis\":%d,"
            + "\"received_bytes\":%d,\"sent_bytes\":%d,\"shard_bytes\":%d,\"written_bytes\":%d,\"disk_ratio\":%.3f,\"heap_mib\":%d,"
            + "\"before_operations_per_second\":%.1f,\"operations_per_second\":%.1f,\"share\":%.3f,\"pause_millis\":%d,\"errors\":%d}",
        scenario,
        passed(),
        gates().stream()
            .filter(gate -> !gate.passed())
            .map(gate -> '"' + gate.name() + '"')
            .collect(Collectors.joining(",")),
        recovery.toMillis(),
        nodes.receivedBytes(),
        nodes.sentBytes(),
        shardBytes,
        writers.writtenBytes(),
        nodes.diskRatio(),
        nodes.heapMib(),
        writers.before(),
        writers.during(),
        writers.share(),
        writers.longestPause().toMillis(),
        writers.failed());
  }

  private static String row(String verdict, String name, String figures) {
    return String.format(Locale.ROOT, "  %-7s%-9s%s", verdict, name, figures);
  }

  private static double seconds(Duration duration) {
    return duration.toMillis() / 1e3;
  }
}
