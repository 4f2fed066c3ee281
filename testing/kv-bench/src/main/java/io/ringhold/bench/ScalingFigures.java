package io.ringhold.bench;

import java.util.List;

/// Throughput, latency and processor cost of one workload over all rounds of the [Scaling]
/// benchmark: for the cluster under test, or for all 3-node clusters of its control together.
///
/// @param capacity operations for each processor second of the busiest node
/// @param cpuMicros each node's processor time, divided by the operations of all nodes
record ScalingFigures(
    int shards,
    double capacity,
    double operationsPerSecond,
    double p99Micros,
    long errors,
    List<Double> cpuMicros,
    Batching batching) {
  /// Combines the measurements of independent clusters. It sums their capacities (operations per
  /// processor second of the busiest node), which do not depend on each one's share of the machine.
  static ScalingFigures of(int shards, List<Usage> clusters, Batching batching) {
    var all = new Tally();
    clusters.forEach(cluster -> all.add(cluster.tally()));
    double operations = (double) Math.max(1, all.nanos.getTotalCount());
    return new ScalingFigures(
        shards,
        clusters.stream().mapToDouble(Usage::capacity).sum(),
        clusters.stream().mapToDouble(Usage::operationsPerSecond).sum(),
        all.nanos.getValueAtPercentile(99) / 1e3,
        all.allErrors,
        clusters.stream()
            .flatMap(cluster -> cluster.cpuMicros().stream())
            .map(micros -> micros / operations)
            .toList(),
        batching);
  }

  int nodes() {
    return cpuMicros.size();
  }
}
