package io.ringhold.server.routing;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.raft.replica.ShardReplica;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A replica, or other nodes, that a test asks for no lease and no history.
public interface KeysOnly {
  interface Replica extends ShardReplica {
    @Override
    default @Nullable Refusal noRoomOnFollowers(DiskUse use) {
      return null;
    }

    @Override
    default CompletableFuture<Boolean> take(ContentionRequest turn) {
      throw new UnsupportedOperationException();
    }

    @Override
    default boolean isLocked(Bytes key, boolean writes) {
      throw new UnsupportedOperationException();
    }

    @Override
    default long appliedAtMs() {
      throw new UnsupportedOperationException();
    }

    Outcome write(Command command, Deadline deadline);

    QueryResult answer(Query query, ReadLevel level, ReadBatch batch);

    @Override
    default CompletableFuture<Outcome> propose(
        Command command, Deadline deadline, BooleanSupplier hasGone) {
      return CompletableFuture.completedFuture(write(command, deadline));
    }

    @Override
    default CompletableFuture<QueryResult> read(
        Query query, ReadLevel level, ReadBatch batch, Deadline deadline, BooleanSupplier hasGone) {
      return CompletableFuture.completedFuture(answer(query, level, batch));
    }

    @Override
    default Outcome acquire(
        Command.Write write, Deadline wait, Deadline deadline, BooleanSupplier hasGone) {
      throw new UnsupportedOperationException();
    }

    @Override
    default ChangeHistory.Page history(
        ChangeHistory.Query query,
        ChangeHistory.Bounds bounds,
        OptionalInt recorded,
        long nowMs,
        Deadline deadline) {
      throw new UnsupportedOperationException();
    }
  }

  interface Nodes extends Forwarding {
    @Override
    default boolean take(
        String node, Keyspace keyspace, ContentionRequest turn, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default CompletableFuture<Outcome> write(
        String node, Keyspace keyspace, Command.Write write, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default CompletableFuture<QueryResult> get(
        String node, Keyspace keyspace, Bytes userKey, ReadLevel level, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default QueryResult scan(
        String node, int shard, Query.Scan page, ReadLevel level, Deadline deadline)
        throws NoAnswer {
      throw new UnsupportedOperationException();
    }

    @Override
    default long timeMs(String node, int shard, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default CompletableFuture<Outcome.Replied> transact(
        String node, int shard, Command.Transact step, DiskUse use, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default List<Long> pin(String node, String pin, int shard, PinStep step, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default QueryResult.Page pinnedPage(
        String node, String pin, int shard, Query.Scan page, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default Outcome.Written acquire(
        String node, Keyspace keyspace, Command.Write write, long waitMs, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default Outcome.Written renew(
        String node, Keyspace keyspace, Command.Renew renew, Deadline deadline) {
      throw new UnsupportedOperationException();
    }

    @Override
    default ChangeHistory.Page history(String node, ChangeHistory.Query query, Deadline deadline) {
      throw new UnsupportedOperationException();
    }
  }
}
