package io.ringhold.server.shard;

import java.time.Duration;

/// The consistency level of a read. Any replica may serve each level but `Leader`.
public sealed interface ReadLevel {
  record Linearizable() implements ReadLevel {}

  /// Reads once the replica has applied the log up to this receipt.
  record Session(Receipt receipt) implements ReadLevel {}

  /// Reads once the replica has applied everything that was acknowledged `age` before the read.
  record Bounded(Duration age) implements ReadLevel {}

  /// Reads from a replica that believes that it leads. A commit will check what was read.
  record Leader() implements ReadLevel {}

  record Stale() implements ReadLevel {}
}
