package io.ringhold.server.transaction;

import static io.ringhold.server.shard.Command.Write.NOTHING;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.failure.Attempt;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.LeaderCalls;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.ShardCalls;
import io.ringhold.server.routing.Trip;
import io.ringhold.server.shard.Command.Transact;
import io.ringhold.server.shard.Outcome.Refused;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.shard.Transactions;
import io.ringhold.server.time.Burst;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Answer;
import io.ringhold.txn.Command;
import io.ringhold.txn.Condition;
import io.ringhold.txn.Coordinator;
import io.ringhold.txn.Coordinator.Plan;
import io.ringhold.txn.Outcome;
import io.ringhold.txn.Reason;
import io.ringhold.txn.Resolver;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.Value;
import io.ringhold.txn.Write;
import io.ringhold.txn.Written;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Carries out the transactions that this node is asked for, and ends those that others have left.
public final class Coordinators {
  private static final Duration ENTRY_WITHIN = Duration.ofMillis(250);
  private static final Duration IDLE_AFTER = Duration.ofMillis(100);

  /// Each look copies a value, outside of any budget.
  private static final int CHECKS_LOOKED_AT_MAX = 8;

  /// @param written empty unless it has committed
  public record Answered(Answer answer, Map<Bytes, Written> written, List<Receipt> receipts) {}

  private final ShardCalls shards;
  private final LeaderCalls leaders;
  private final Time time;
  private final Resolvers resolvers;

  private volatile ShardTimes shardTimes = ShardTimes.of(List.of());

  public Coordinators(ShardCalls shards, LeaderCalls leaders) {
    this.shards = shards;
    this.leaders = leaders;
    this.time = shards.time();
    this.resolvers = new Resolvers(way(false, DiskUse.FREES), time);
  }

  /// @param endsHere a transaction of one shard is refused unless this node leads that
  private Steps.Way way(boolean endsHere, DiskUse use) {
    return (command, deadline) ->
        leaders.transact(
            shards.shardOfStored(command.target().getFirst()),
            new Transact(command),
            use,
            new Trip(deadline, endsHere && command instanceof Command.Commit));
  }

  /// For a transaction that nobody retries.
  public TxnId newId(Txn txn, long nowMs) {
    byte[] client = new byte[RequestIdentity.CLIENT_ID_BYTES];
    ThreadLocalRandom.current().nextBytes(client);
    long atMs = shardTimes.dateOf(() -> txn.keys().stream().mapToInt(shards::shardOfStored), nowMs);
    return new TxnId(atMs, Bytes.wrap(client), 0);
  }

  /// The latest time of a transaction's shards. It asks their leaders, because this node may hold
  /// no replica of them.
  ///
  /// @throws Failure when a shard has no leader
  public long shardTimeMs(Txn txn, Trip trip) throws InterruptedException {
    long latestMs = 0;
    for (int shard : txn.keys().stream().mapToInt(shards::shardOfStored).distinct().toArray()) {
      try {
        latestMs = Math.max(latestMs, leaders.timeMs(shard, new Trip(trip.deadline(), false)));
      } catch (Failure why) {
        if (!why.isIndeterminate()) {
          throw why;
        }
        // A leader of an older build does not know the question.
        latestMs = shardTimes.dateOf(() -> IntStream.of(shard), latestMs);
      }
    }
    return latestMs;
  }

  /// For [#newId].
  public void noteTimes(List<Replica> replicas) {
    shardTimes = ShardTimes.of(replicas);
  }

  /// Does not block. The result fails with a [Failure] when the transaction has no answer.
  ///
  /// @param txn with storage keys
  /// @param anchorMayCommitLast whether all nodes know that plan
  /// @param findsRoom see [Call]
  public CompletableFuture<Answered> commit(
      TxnId id, Txn txn, boolean anchorMayCommitLast, Trip trip, LongPredicate findsRoom) {
    Steps.Way way = way(trip.endsHere(), DiskUse.of(txn));
    // The plan depends on values of the anchor's shard, which may have to be read from the disk.
    return CompletableFuture.supplyAsync(
            () -> coordinator(id, txn, anchorMayCommitLast),
            Burst.executor(shards.shardOfStored(txn.anchor())))
        .thenCompose(
            coordinator -> new Call(coordinator, resolvers, way, time, trip, findsRoom).start())
        .thenCompose(ended -> answer(txn, trip, ended));
  }

  private Coordinator coordinator(TxnId id, Txn txn, boolean anchorMayCommitLast) {
    Plan plan = Plan.PREPARE_ALL;
    if (anchorMayCommitLast) {
      plan = seemsOutdated(txn) ? Plan.CHECK_FIRST : Plan.ANCHOR_LAST;
    }
    long call = ThreadLocalRandom.current().nextLong();
    return new Coordinator(shards::shardOfStored, Transactions.LIMITS, id, call, txn, plan);
  }

  private CompletableFuture<Answered> answer(Txn txn, Trip trip, Call.Ended ended) {
    return switch (ended.outcome()) {
      case Outcome.Answered(var answer, var written) ->
          CompletableFuture.completedFuture(new Answered(answer, written, ended.receipts()));
      case Outcome.Unknown(var reason) when !txn.writes().isEmpty() ->
          throw unknown(reason, ended.trouble());
      case Outcome.Unknown(var reason) -> refuse(reason, txn, trip, ended);
      case Outcome.NotApplied(var reason) -> refuse(reason, txn, trip, ended);
    };
  }

  /// Takes a thread, because the error may need facts from the shards.
  private CompletableFuture<Answered> refuse(Reason reason, Txn txn, Trip trip, Call.Ended ended) {
    return Attempt.fork(() -> {
      throw notApplied(reason, txn, trip, ended);
    });
  }

  /// Whether this node leads the anchor's shard, and sees there that a check across shards is
  /// false.
  private boolean seemsOutdated(Txn txn) {
    int shard = shards.shardOfStored(txn.anchor());
    return txn.keys().stream().anyMatch(key -> shards.shardOfStored(key) != shard)
        && shards.routes().forWrite(shard, false) instanceof Route.Local(Replica replica)
        && txn.conditions().stream()
            .filter(check -> shards.shardOfStored(check.key()) == shard)
            .limit(CHECKS_LOOKED_AT_MAX)
            .filter(check -> !(check instanceof Condition.IfCount))
            .anyMatch(check -> !check.fits(peek(replica, check.key())));
  }

  private static @Nullable Value peek(Replica replica, Bytes key) {
    return replica
        .reader().peek(key)
        .map(found -> new Value(found.value(), found.version(), found.expiresAtMs()))
        .orElse(null);
  }

  private static Failure unknown(Reason reason, @Nullable Failure trouble) {
    return Errors.indeterminate(
        reason == Reason.ANSWER_LOST
            ? "the transaction has committed, but its first answer was lost, and the values that it read or the versions that it wrote are no longer known"
            : "not all shards of the transaction have confirmed it in time; it may be applied, whole or not at all"
                + (trouble == null ? "" : ". The cause: " + Errors.asCause(trouble)));
  }

  private Failure notApplied(Reason reason, Txn txn, Trip trip, Call.Ended ended)
      throws InterruptedException {
    Failure trouble = ended.trouble();
    return switch (reason) {
      case TOO_LARGE -> Errors.readsTooMuch(Transactions.LIMITS.readBytes());
      case FORGOTTEN ->
          Errors.transactionForgotten(
              shards.shardOfStored(txn.anchor()),
              Transactions.LIMITS.keepMs(),
              shardTimeMs(txn, trip));
      case FULL ->
          Errors.overloaded(
              "a shard has no room for the locks of another transaction; not applied, try again later");
      case DEADLINE, ANSWER_LOST -> {
        if (trouble == null) {
          yield Errors.refused(Refusal.lockedOut(lockedKey(txn, ended.awaited())));
        }
        yield trouble.facts().outcome() instanceof Refused
            ? trouble
            : Errors.refused(
                Refusal.of(
                    Refusal.Reason.NO_LEADER,
                    "a shard of the transaction did not answer in time; not applied, try again"));
      }
    };
  }

  /// Shards do not say which key is locked. This node knows it if only one key was awaited, or if a
  /// local replica shows the lock.
  private @Nullable Bytes lockedKey(Txn txn, List<Bytes> awaited) {
    if (awaited.size() == 1
        && txn.ranges().stream().noneMatch(range -> awaited.contains(range.key()))) {
      return awaited.getFirst();
    }
    Set<Bytes> written = txn.writes().stream().map(Write::key).collect(Collectors.toSet());
    return awaited.stream()
        .filter(key ->
            shards.routes().forRead(shards.shardOfStored(key), false)
                    instanceof Route.Local(var replica)
                && replica.isLocked(key, written.contains(key)))
        .findFirst()
        .orElse(null);
  }

  /// Ends what is overdue in the shards that this node leads. Does not wait for that.
  public void sweep(List<Replica> replicas) {
    for (Replica replica : replicas) {
      if (!replica.isAtRest() && replica.leads()) {
        Thread.startVirtualThread(() -> sweep(replica));
      }
    }
  }

  private void sweep(Replica replica) {
    try {
      // Only a log entry lets a shard's time pass.
      if (time.nanos() - replica.stateMachine().appliedAtNanos() > IDLE_AFTER.toNanos()) {
        var _ = replica.write(NOTHING, time.after(ENTRY_WITHIN));
      }
      replica
          .overdue()
          .forEach(holder -> resolvers.run(new Resolver(shards::shardOfStored, holder)));
    } catch (InterruptedException _) {
      // The node stops.
    }
  }
}
