package io.ringhold.server.shard;

import java.time.Duration;

/// The consistency level of a read. Any replica may serve each level but `Leader`.
public sealed interface ReadLevel {
  record Linearizable() implements ReadLevel {}

  /// The replica has applied this receipt.
  record Session(Receipt receipt) implements ReadLevel {}

  /// The replica has applied everything that was acknowledged this long before the read.
  record Bounded(Duration age) implements ReadLevel {}

  /// The replica believes that it leads. A commit will check what was read.
  record Leader() implements ReadLevel {}

  record Stale() implements ReadLevel {}
}
