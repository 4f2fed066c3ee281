package io.ringhold.bench;

import java.util.HashMap;
import java.util.Map;

/// Sums a Prometheus counter over all nodes, although it begins at 0 again in each new process.
final class ProcessCounters {
  private record NodeProcess(int node, long startedAt) {}

  private final String series;
  private final Map<NodeProcess, Long> highest = new HashMap<>();

  ProcessCounters(String series) {
    this.series = series;
  }

  void record(int node, HttpPage metrics) {
    // A node that starts or stops may lack the series, and pages may arrive out of order.
    highest.merge(
        new NodeProcess(node, metrics.sum("process_start_time_seconds")),
        metrics.sum(series),
        Math::max);
  }

  long total() {
    return highest.values().stream().mapToLong(Long::longValue).sum();
  }
}
