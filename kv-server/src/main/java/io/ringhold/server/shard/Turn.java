package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;

/// One step of a client's transaction in the queue of a contested key (ADR 45).
///
/// @param ticket the lowest goes first
public record Turn(Bytes key, long ticket, Step step) {
  public enum Step {
    /// The transaction has found a queue at the key.
    JOIN,
    /// The transaction has lost a conflict at the key.
    JOIN_AFTER_CONFLICT,
    LEAVE,
    LEAVE_AFTER_WRITE
  }
}
