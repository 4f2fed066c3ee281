package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.routing.LeaderCalls;
import io.ringhold.server.routing.PinCalls;
import io.ringhold.server.routing.ShardCalls;
import io.ringhold.server.shard.Answer;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.ReadLevel;
import io.ringhold.server.transaction.Coordinators;
import io.ringhold.server.transaction.Snapshots;
import org.jspecify.annotations.Nullable;

/// The back end of STRONG keyspaces: shards with a Raft log.
public record StrongKeys(
    ShardCalls shards, LeaderCalls leaders, Coordinators coordinators, Snapshots snapshots) {
  public StrongKeys(ShardCalls shards, LeaderCalls leaders, PinCalls.Here pins) {
    this(
        shards,
        leaders,
        new Coordinators(shards, leaders),
        new Snapshots(new PinCalls(shards, pins)));
  }

  /// @param level null is linearizable; the same below
  Entry.Found get(Caller caller, Keyspace keyspace, Bytes key, @Nullable ReadLevel level)
      throws InterruptedException {
    Answer answer = shards.get(keyspace, key, orLinearizable(level), caller.trip());
    return Entry.Found.of(key, Errors.answered(answer, Answer.Value.class));
  }

  Answer.Page scan(Caller caller, int shard, Query.Scan query, @Nullable ReadLevel level)
      throws InterruptedException {
    return Errors.answered(
        shards.scan(shard, query, orLinearizable(level), caller.trip()), Answer.Page.class);
  }

  Outcome.Written write(Caller caller, Keyspace keyspace, Command.Write write)
      throws InterruptedException {
    return Errors.written(shards.write(keyspace, write, caller.trip()));
  }

  static ReadLevel orLinearizable(@Nullable ReadLevel level) {
    return level == null ? new ReadLevel.Linearizable() : level;
  }
}
