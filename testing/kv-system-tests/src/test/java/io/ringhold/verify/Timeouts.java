package io.ringhold.verify;

import io.ringhold.fixtures.Soak;

/// How much of its times for elections, reloads and stalls a node waits. In a soak it is all of it.
enum Timeouts {
  FULL(1),

  /// The least for a cluster: cold servers that share two cores would not keep a leader with less.
  HALF(0.5),

  /// For one node.
  FIFTH(0.2);

  private final double scale;

  Timeouts(double scale) {
    this.scale = scale;
  }

  /// From the next start of each node on.
  ProcessCluster on(ProcessCluster cluster) {
    cluster.set("RINGHOLD_TIMEOUT_SCALE", Double.toString(Soak.or(scale, 1.0)));
    return cluster;
  }
}
