package io.ringhold.server.raft.replica;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The operations that client requests need from a shard's replica. A follower refuses those that
/// only the leader may perform.
public interface ShardReplica {
  /// Proposes a command without blocking. The result completes when the command is applied or
  /// surely will not be, or when the deadline passes. Callbacks on it must not block.
  ///
  /// @param hasGone whether the client has gone, so that its write should not queue for a lock
  CompletableFuture<Outcome> propose(Command command, Deadline deadline, BooleanSupplier hasGone);

  /// Returns a refusal if followers that the shard needs lack disk space, else null. Never blocks.
  @Nullable Refusal noRoomOnFollowers(DiskUse use);

  /// Answers when the state is as fresh as the level asks. A get does not block, and is dropped if
  /// its client has gone before it gets a thread. A scan blocks the caller, who waits anyway.
  CompletableFuture<QueryResult> read(
      Query query, ReadLevel level, ReadBatch batch, Deadline deadline, BooleanSupplier hasGone);

  /// Waits in the lease's queue until the lease is free, then proposes `write`, which acquires it.
  ///
  /// @param wait when to stop waiting and propose it anyway; its condition then usually fails
  /// @throws io.ringhold.server.failure.Failure when the caller has gone, and nothing was written
  Outcome acquire(Command.Write write, Deadline wait, Deadline deadline, BooleanSupplier hasGone)
      throws InterruptedException;

  /// Joins or leaves a contended key's queue. Completes with true once the transaction may go on.
  CompletableFuture<Boolean> take(ContentionRequest turn);

  /// Whether a transaction's lock blocks a write of the key, or a read if `writes` is false. The
  /// answer may be out of date.
  boolean isLocked(Bytes key, boolean writes);

  /// Returns the next page of the shard's change history, and extends its recording for a while.
  ///
  /// @param recorded the keyspace that the shard shall go on recording; empty for all
  /// @throws io.ringhold.server.failure.Failure when the page cannot be read
  ChangeHistory.Page history(
      ChangeHistory.Query query,
      ChangeHistory.Bounds bounds,
      OptionalInt recorded,
      long nowMs,
      Deadline deadline)
      throws InterruptedException;

  /// Returns the shard's time, which is the timestamp of the last applied entry.
  long appliedAtMs();
}
