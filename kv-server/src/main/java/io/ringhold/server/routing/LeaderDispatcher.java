package io.ringhold.server.routing;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.Keyspace;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.replica.ShardReplica;
import io.ringhold.server.shard.ChangeHistory;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.ContentionRequest;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Sends lease, history and transaction requests to a shard's leader, which alone serves them.
public final class LeaderDispatcher {
  private static final long WAIT_MS_MAX = 5_000;

  /// How long one call waits in a contended key's queue. The client asks again to keep its place.
  private static final Duration TURN_WAIT_MAX = Duration.ofMillis(500);

  private final ShardDispatcher shards;
  private final Time time;

  public LeaderDispatcher(ShardDispatcher shards, Time time) {
    this.shards = shards;
    this.time = time;
  }

  public Outcome.Written acquire(
      Keyspace keyspace, Command.Write write, long waitMs, DispatchContext context)
      throws InterruptedException {
    Bytes key = write.operations().getFirst().key();
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(Math.clamp(waitMs, 0, WAIT_MS_MAX));
    Deadline wait =
        time.after(Duration.ofNanos(Math.min(waitNanos, time.until(context.deadline()) / 2)));
    return shards.onLeader(
        shards.shardOfStored(key),
        context.endsHere(),
        replica -> {
          if (shards.noRoom(replica, DiskUse.GROWS) instanceof Refusal noRoom) {
            throw Errors.refused(noRoom);
          }
          return Errors.written(
              replica.acquire(write, wait, context.deadline(), context.call()::hasGone));
        },
        (others, node) -> others.acquire(node, keyspace, write, waitMs, context.deadline()));
  }

  /// Renews a lease, even on a full disk, because the holder would otherwise lose its lock.
  public Outcome.Written renew(Keyspace keyspace, Command.Renew renew, DispatchContext context)
      throws InterruptedException {
    return shards.onLeader(
        shards.shardOfStored(renew.lease()),
        context.endsHere(),
        replica ->
            Errors.written(
                BlockingTask.await(
                    replica.propose(renew, context.deadline(), context.call()::hasGone))),
        (others, node) -> others.renew(node, keyspace, renew, context.deadline()));
  }

  /// Sends a transaction step to a shard's leader without blocking. A step that only finishes or
  /// aborts a transaction is accepted even on a full disk.
  ///
  /// @param use the disk use of the whole transaction, so that no shard prepares a part that the
  ///   other shards will refuse
  public CompletableFuture<Outcome.Replied> transact(
      int shard, Command.Transact step, DiskUse use, DispatchContext context) {
    return switch (shards.routes().forWrite(shard, context.endsHere())) {
      case Route.Refused(var refusal) -> CompletableFuture.failedFuture(Errors.refused(refusal));
      case Route.Local(var replica) ->
          shards
              .propose(replica, shard, step, step.onlyEnds() ? null : use, context)
              .thenApply(Errors::replied);
      case Route.Remote(var node) ->
          shards.forwardToLeader(
              node,
              shard,
              context.endsHere(),
              () -> shards.othersFor(context).transact(node, shard, step, use, context.deadline()));
    };
  }

  /// Waits up to 500 ms in a key's queue, or leaves it. Returns whether the transaction may go on.
  public boolean take(Keyspace keyspace, ContentionRequest turn, DispatchContext context)
      throws InterruptedException {
    long nanos = Math.min(TURN_WAIT_MAX.toNanos(), time.until(context.deadline()) / 2);
    return shards.onLeader(
        shards.shardOfStored(turn.key()),
        context.endsHere(),
        replica -> replica.take(turn).completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS).join(),
        (others, node) -> others.take(node, keyspace, turn, context.deadline()));
  }

  /// Returns the time of a shard's last applied entry. It can be in the future if clocks went back.
  public long timeMs(int shard, DispatchContext context) throws InterruptedException {
    return shards.onLeader(
        shard,
        context.endsHere(),
        ShardReplica::appliedAtMs,
        (others, node) -> others.timeMs(node, shard, context.deadline()));
  }

  /// Returns the node that probably leads the shard; empty if that is this node or none is known.
  public Optional<String> otherLeader(int shard) {
    return shards.routes().forWrite(shard, false).otherNode();
  }

  /// Reads a page of history on the shard's leader. `here` reads it if this node is the leader.
  public ChangeHistory.Page history(
      ChangeHistory.Query query,
      DispatchContext context,
      ShardDispatcher.Here<ChangeHistory.Page> here)
      throws InterruptedException {
    return shards.onLeader(
        query.source().shard(),
        context.endsHere(),
        here,
        (others, node) -> others.history(node, query, context.deadline()));
  }
}
