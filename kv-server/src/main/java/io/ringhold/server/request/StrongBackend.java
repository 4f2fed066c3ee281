package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.PinDispatcher;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.transaction.ClusterSnapshots;
import io.ringhold.server.transaction.TxnCoordinators;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The request layer's back end for STRONG keyspaces, whose shards are replicated by Raft.
public record StrongBackend(
    ShardDispatcher shards,
    LeaderDispatcher leaders,
    TxnCoordinators coordinators,
    ClusterSnapshots snapshots) {
  public StrongBackend(ShardDispatcher shards, LeaderDispatcher leaders, PinDispatcher.Here pins) {
    this(
        shards,
        leaders,
        new TxnCoordinators(shards, leaders),
        new ClusterSnapshots(new PinDispatcher(shards, pins)));
  }

  /// @param level the read level; null means linearizable, here and in [#scan]
  CompletableFuture<UserEntry.Found> get(
      Caller caller, Keyspace keyspace, Bytes key, @Nullable ReadLevel level) {
    return shards
        .get(keyspace, key, orLinearizable(level), caller.dispatchContext())
        .thenApply(
            answer -> UserEntry.Found.of(key, Errors.answered(answer, QueryResult.Value.class)));
  }

  QueryResult.Page scan(Caller caller, int shard, Query.Scan query, @Nullable ReadLevel level)
      throws InterruptedException {
    return Errors.answered(
        shards.scan(shard, query, orLinearizable(level), caller.dispatchContext()),
        QueryResult.Page.class);
  }

  CompletableFuture<StrongWrite.Done> write(Caller caller, Keyspace keyspace, Command.Write write) {
    return shards
        .write(keyspace, write, caller.dispatchContext())
        .thenApply(outcome -> StrongWrite.Done.of(Errors.written(outcome)));
  }

  private static ReadLevel orLinearizable(@Nullable ReadLevel level) {
    return level == null ? new ReadLevel.Linearizable() : level;
  }
}
