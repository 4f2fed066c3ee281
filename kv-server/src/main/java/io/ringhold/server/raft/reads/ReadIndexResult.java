package io.ringhold.server.raft.reads;

import io.ringhold.server.shard.Refusal;

/// The result of a ReadIndex round: whether a majority has confirmed that this node leads a shard.
public sealed interface ReadIndexResult {
  /// @param readIndex a replica that has applied it may answer a read that began before the
  ///   confirmation
  record Confirmed(long readIndex) implements ReadIndexResult {}

  record Denied(Refusal refusal) implements ReadIndexResult {}
}
