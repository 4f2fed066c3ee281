package io.ringhold.verify.nemesis;

import io.ringhold.verify.ProcessCluster;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the lines of the log category `conditions` from the nodes' logs.
///
/// It ignores the time at the start of a line, because the clock faults falsify that.
public final class ConditionLog {
  private static final Pattern LINE =
      Pattern.compile(
          "\\[conditions] (?:all replicas are closed|stalled_ms=(?<stalled>\\d+)"
              + "|shard=(?<shard>\\d+) term=(?<term>\\d+) condition=(?<condition>\\w+))"
              + " monotonic_ns=(?<nanos>-?\\d+)$");

  private ConditionLog() {}

  /// Makes the nodes log replica state changes and process stalls. Call it before they start.
  public static void enable(ProcessCluster cluster) {
    cluster.set("QUARKUS_LOG_CATEGORY__CONDITIONS__LEVEL", "DEBUG");
  }

  public static List<ProcessEvent> read(ProcessCluster cluster) {
    return cluster.servers().stream()
        .flatMap(node -> parse(node.name(), node.output()).stream())
        .toList();
  }

  static List<ProcessEvent> parse(String node, List<String> lines) {
    return lines.stream()
        .map(LINE::matcher)
        .filter(Matcher::find)
        .map(line -> event(node, line))
        .toList();
  }

  private static ProcessEvent event(String node, Matcher line) {
    long nanos = Long.parseLong(line.group("nanos"));
    if (line.group("stalled") instanceof String millis) {
      long length = Duration.ofMillis(Long.parseLong(millis)).toNanos();
      return new ProcessEvent.Stalled(node, nanos - length, nanos);
    }
    if (line.group("condition") instanceof String condition) {
      return new ProcessEvent.Changed(
          node,
          nanos,
          Integer.parseInt(line.group("shard")),
          Long.parseLong(line.group("term")),
          ProcessEvent.Condition.valueOf(condition.toUpperCase(Locale.ROOT)));
    }
    return new ProcessEvent.Started(node, nanos);
  }
}
