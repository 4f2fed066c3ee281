package io.ringhold.bench;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// The requests that a cluster served in a measured interval, and each node's processor time.
///
/// @param cpuMicros the processor time of each node, without its compiler threads
record Usage(Tally tally, Duration time, List<Long> cpuMicros) {
  Usage plus(Usage other) {
    var both = new Tally();
    both.add(tally);
    both.add(other.tally);
    return new Usage(
        both,
        time.plus(other.time),
        IntStream.range(0, cpuMicros.size())
            .mapToObj(node -> cpuMicros.get(node) + other.cpuMicros.get(node))
            .toList());
  }

  double operationsPerSecond() {
    return tally.nanos.getTotalCount() * 1e9 / time.toNanos();
  }

  /// Returns the cluster's operations divided by the processor seconds that its busiest node used.
  double capacity() {
    return tally.nanos.getTotalCount() * 1e6 / Math.max(1, Collections.max(cpuMicros));
  }
}
