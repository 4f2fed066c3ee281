package io.ringhold.bench;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// The context switches, voluntary or not, that each thread of some processes has made so far.
record Switches(Map<Path, Long> byThread) {
  private static final Pattern COUNT = Pattern.compile("voluntary_ctxt_switches:\\s*(\\d+)");

  static Switches of(List<Long> pids) {
    Map<Path, Long> byThread = new HashMap<>();
    for (long pid : pids) {
      ThreadFiles.read(pid, "status").forEach((thread, text) -> byThread.put(thread, parse(text)));
    }
    return new Switches(byThread);
  }

  static long parse(String status) {
    return COUNT.matcher(status).results().mapToLong(count -> Long.parseLong(count.group(1))).sum();
  }

  /// Sums each thread's context switches since `before`; empty if this sample has no threads.
  OptionalLong since(Switches before) {
    return byThread.entrySet().stream()
        .mapToLong(now -> now.getValue() - before.byThread.getOrDefault(now.getKey(), 0L))
        .reduce(Long::sum);
  }
}
