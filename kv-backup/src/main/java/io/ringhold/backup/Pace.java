package io.ringhold.backup;

/// How fast a backup reads from the nodes.
public sealed interface Pace {

  /// As fast as the latency of the cluster's clients allows.
  record Adaptive() implements Pace {}

  /// @param bytesPerSecond from all nodes together; 0 for no limit
  record Fixed(long bytesPerSecond) implements Pace {}
}
