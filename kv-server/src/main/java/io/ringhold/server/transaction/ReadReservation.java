package io.ringhold.server.transaction;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardTransactions;
import io.ringhold.server.time.Deadline;
import io.ringhold.txn.Txn;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

/// Keeps the values that one call of a transaction reads within the node's memory.
///
/// A step that commits cannot be refused when its values arrive, so their room is reserved before
/// it is sent. Reserving the most that it can return would let only a few small transactions run at
/// once. So the node's own replica tells how large the values are.
final class ReadReservation {
  /// The assumed size of each value to be read when this node has no replica to look it up in.
  private static final int GUESSED_VALUE_BYTES = 1 << 10;

  /// By how many bytes an answer may exceed its reserved memory, as values can grow meanwhile.
  private static final int GROWTH_BYTES = 8 << 10;

  private final ShardDispatcher shards;
  private final ReadMemory memory;
  private volatile long expectedBytes;
  private volatile long votedBytes;

  ReadReservation(ShardDispatcher shards, ReadMemory memory) {
    this.shards = shards;
    this.memory = memory;
  }

  /// Reserves memory for the estimated size of the transaction's reads in one shard. The result is
  /// always true, or fails with `OVERLOADED`. The calling thread may read the local replica, but
  /// another thread does any waiting for memory.
  CompletableFuture<Boolean> reserve(Txn txn, int shard, Deadline deadline) {
    List<Bytes> reads =
        txn.reads().stream().filter(key -> shards.shardOfStored(key) == shard).toList();
    if (reads.isEmpty()
        || !(shards.routes().forRead(shard, false) instanceof Route.Local(Replica replica))) {
      // Only writers need a guess. A read-only transaction can still be refused later.
      return reserve(
          txn.writes().isEmpty() ? 0 : estimate(reads, key -> key.length() + GUESSED_VALUE_BYTES));
    }
    ToIntFunction<Bytes> stored =
        key -> replica.reader().peek(key).map(at -> key.length() + at.value().length()).orElse(0);
    return replica
        .prefetchValues(reads, deadline)
        .thenCompose(refusal -> {
          // Any other refusal is this replica's alone, and the shard's leader may still answer.
          if (refusal != null && refusal.reason() == Refusal.Reason.OVERLOADED) {
            throw Errors.refused(refusal);
          }
          return reserve(estimate(reads, stored));
        });
  }

  private CompletableFuture<Boolean> reserve(long bytes) {
    expectedBytes = bytes;
    if (bytes == 0 || memory.tryReserve(bytes)) {
      return CompletableFuture.completedFuture(true);
    }
    return BlockingTask.fork(() -> {
      try {
        memory.reserveOrWait(bytes);
        return true;
      } catch (Failure _) {
        // Only a refusal of a shard tells a coordinator that its step was certainly not applied.
        throw Errors.refused(CoordinatorDriver.NO_MEMORY);
      }
    });
  }

  private static long estimate(List<Bytes> reads, ToIntFunction<Bytes> bytesOf) {
    long limit = ShardTransactions.LIMITS.readBytes();
    long bytes = 0;
    for (int i = 0; i < reads.size() && bytes < limit; i++) {
      bytes += bytesOf.applyAsInt(reads.get(i));
    }
    return Math.min(bytes, limit);
  }

  /// Reserves memory for the `bytes` that all prepares so far have read. Returns whether it could.
  boolean holdsVotes(long bytes) {
    boolean fits = memory.tryReserve(expectedBytes + bytes);
    votedBytes = fits ? bytes : votedBytes;
    return fits;
  }

  /// Whether the answer is at most [#GROWTH_BYTES] above the reservation, or more can be reserved.
  boolean holdsAnswer(Txn txn, long bytes) {
    if (bytes <= expectedBytes + votedBytes + GROWTH_BYTES) {
      return true;
    }
    return txn.writes().isEmpty() ? memory.tryReserve(bytes) : memory.tryReserveAfterWrite(bytes);
  }
}
