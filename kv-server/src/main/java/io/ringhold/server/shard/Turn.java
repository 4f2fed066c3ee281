package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import java.util.concurrent.ThreadLocalRandom;

/// One step of a client's transaction in the queue of a contested key (ADR 45).
///
/// @param ticket the lowest goes first
public record Turn(Bytes key, long ticket, Step step) {
  private static final int RANDOM_BITS = 20;

  public enum Step {
    /// The transaction has found a queue at the key.
    JOIN,
    /// The transaction has lost a conflict at the key.
    JOIN_AFTER_CONFLICT,
    LEAVE,
    LEAVE_AFTER_WRITE
  }

  /// Tickets follow the cluster's time, so that all queues agree on their order.
  public static long newTicket(long nowMs) {
    return (nowMs << RANDOM_BITS) + ThreadLocalRandom.current().nextInt(1 << RANDOM_BITS);
  }
}
