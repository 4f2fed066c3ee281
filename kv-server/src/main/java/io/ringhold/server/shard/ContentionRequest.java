package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;

/// A transaction's request to join or leave the wait queue of a contended key (ADR 45).
///
/// @param ticket the transaction's rank in the queue; the lowest goes first
public record ContentionRequest(Bytes key, long ticket, Step step) {
  public enum Step {
    /// The transaction joins the queue, because its read has found that others wait for the key.
    JOIN,
    /// The transaction joins the queue, because it has lost a conflict over the key.
    JOIN_AFTER_CONFLICT,
    LEAVE,
    LEAVE_AFTER_WRITE
  }
}
