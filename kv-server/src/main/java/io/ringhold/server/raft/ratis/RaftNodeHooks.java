package io.ringhold.server.raft.ratis;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/// Raft's callbacks into the node: readiness, the disk rollback check, and extra RPCs on its port.
public interface RaftNodeHooks {
  /// Whether this node would begin to work on a client's request promptly now.
  boolean servesClients();

  /// How long a client's request waits before the node begins to work on it.
  default Duration clientsWait() {
    return Duration.ZERO;
  }

  /// The interval between a shard's small log entries. It is 0 unless the node lacks processor
  /// time.
  default long entryIntervalNanos() {
    return 0;
  }

  /// Whether a comparison with this peer has shown that this node's disk was not rolled back. Until
  /// then the node neither answers that peer's Raft calls nor asks for its vote. Must not block.
  default boolean isClearedBy(String peerId) {
    return true;
  }

  /// The full names of the gRPC methods that the Raft port serves beside Raft. Clients cannot reach
  /// that port, so these calls never wait behind theirs.
  Set<String> questions();

  /// Whether this gRPC method is answered without any lock, so that it may run on a network thread.
  default boolean isInstant(String method) {
    return false;
  }

  /// Whether this gRPC method is a bidirectional stream, and not a unary call.
  default boolean isStream(String method) {
    return false;
  }

  /// Answers one of the node's own gRPC calls on the Raft port, and must not block. `headers`
  /// returns the value of a header, or an empty string.
  CompletableFuture<byte[]> answer(String method, UnaryOperator<String> headers, byte[] request);
}
