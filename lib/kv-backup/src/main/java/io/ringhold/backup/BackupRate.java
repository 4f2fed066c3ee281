package io.ringhold.backup;

/// The limit on how fast a backup reads from the nodes.
public sealed interface BackupRate {

  /// Reads as fast as the latency of the cluster's clients allows.
  record Adaptive() implements BackupRate {}

  /// @param bytesPerSecond the limit for all nodes together; 0 for no limit
  record Fixed(long bytesPerSecond) implements BackupRate {}
}
