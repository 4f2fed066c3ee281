package io.ringhold.server.transaction;

import static io.ringhold.server.shard.Command.Write.NOTHING;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DiskUse;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.replica.Replica;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.routing.LeaderDispatcher;
import io.ringhold.server.routing.Route;
import io.ringhold.server.routing.ShardDispatcher;
import io.ringhold.server.shard.Command.Transact;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Outcome.Refused;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.server.shard.ShardTransactions;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Time;
import io.ringhold.server.tracing.RequestSpan;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.Coordinator;
import io.ringhold.txn.Coordinator.Plan;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnAnswer;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnFailureReason;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnOutcome;
import io.ringhold.txn.TxnReply;
import io.ringhold.txn.TxnResolver;
import io.ringhold.txn.TxnWrite;
import io.ringhold.txn.TxnWriteResult;
import io.ringhold.txn.Value;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Coordinates the commit of transactions that this node receives, and resolves abandoned ones.
public final class TxnCoordinators {
  private static final Duration ENTRY_WITHIN = Duration.ofMillis(250);
  private static final Duration IDLE_AFTER = Duration.ofMillis(100);

  /// The most conditions that [#seemsOutdated] tests on the local replica, as each copies a value.
  private static final int CONDITIONS_PEEKED_MAX = 8;

  /// @param written the result of each write; empty unless the transaction has committed
  public record Answered(
      TxnAnswer answer, Map<Bytes, TxnWriteResult> written, List<Receipt> receipts) {}

  private final ShardDispatcher shards;
  private final LeaderDispatcher leaders;
  private final Time time;
  private final ResolverRunner resolvers;

  private volatile ShardTimes shardTimes = ShardTimes.of(List.of());

  public TxnCoordinators(ShardDispatcher shards, LeaderDispatcher leaders) {
    this.shards = shards;
    this.leaders = leaders;
    this.time = shards.time();
    this.resolvers = new ResolverRunner(transport(false, DiskUse.FREES, null), time);
  }

  /// Returns a transport to shard leaders. With `endsHere`, it forwards no `Commit` to other nodes.
  private TxnCommandSender.Transport transport(
      boolean endsHere, DiskUse use, @Nullable RequestSpan span) {
    return (command, deadline) ->
        leaders.transact(
            shards.shardOfStored(command.target().getFirst()),
            new Transact(command),
            use,
            new DispatchContext(
                deadline, endsHere && command instanceof TxnLogCommand.Commit, span));
  }

  /// Returns a new timestamped random id, for a transaction that no client retries by its id.
  public TxnId newId(Txn txn, long nowMs) {
    byte[] client = new byte[RequestIdentity.CLIENT_ID_BYTES];
    ThreadLocalRandom.current().nextBytes(client);
    long atMs = shardTimes.dateOf(() -> txn.keys().stream().mapToInt(shards::shardOfStored), nowMs);
    return new TxnId(atMs, Bytes.wrap(client), 0);
  }

  /// Returns the latest clock reading among a transaction's shards. It asks their leaders, because
  /// this node may hold no replica of them, and throws a [Failure] when a shard has no leader.
  public long shardTimeMs(Txn txn, DispatchContext context) throws InterruptedException {
    long latestMs = 0;
    for (int shard : txn.keys().stream().mapToInt(shards::shardOfStored).distinct().toArray()) {
      try {
        latestMs =
            Math.max(
                latestMs, leaders.timeMs(shard, new DispatchContext(context.deadline(), false)));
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

  /// Records the current times of the local replicas, with which [#newId] dates transactions.
  public void noteTimes(List<Replica> replicas) {
    shardTimes = ShardTimes.of(replicas);
  }

  /// Returns the id that all calls with this idempotency key run under, without blocking.
  ///
  /// @param id identifies the request, and has the date that it gets if this call is the first
  public CompletableFuture<TxnId> register(TxnId id, Bytes key, Txn txn, DispatchContext context) {
    return new TxnRegistration(
            transport(false, DiskUse.of(txn), context.span()), time, context.deadline())
        .start(new TxnLogCommand.Register(new Attempt(id, txn.anchor(), 0, 0), key))
        .thenCompose(reply ->
            switch (reply) {
              case TxnReply.Registered(var first) when first.isOfRequest(id) ->
                  CompletableFuture.completedFuture(first);
              case TxnReply.Registered _ -> throw Errors.idempotencyKeyReused();
              default ->
                  BlockingTask.<TxnId>fork(() -> {
                    throw forgotten(txn, context);
                  });
            });
  }

  /// Runs a transaction without blocking. The result fails with a [Failure] if it has no answer.
  ///
  /// @param txn the transaction, with storage keys
  /// @param anchorMayCommitLast whether all nodes let the deciding shard prepare and commit at once
  public CompletableFuture<Answered> commit(
      TxnId id, Txn txn, boolean anchorMayCommitLast, DispatchContext context, ReadMemory memory) {
    TxnCommandSender.Transport transport =
        transport(context.endsHere(), DiskUse.of(txn), context.span());
    int shard = shards.shardOfStored(txn.anchor());
    var reads = new ReadReservation(shards, memory);
    return besideStore(
            shard,
            () -> {
              Coordinator coordinator = coordinator(id, txn, anchorMayCommitLast);
              return reads.reserve(txn, shard, context.deadline()).thenApply(_ -> coordinator);
            })
        .thenCompose(coordinator ->
            new CoordinatorDriver(
                    coordinator, resolvers, transport, time, context, reads::holdsVotes)
                .start())
        .thenCompose(ended -> answer(txn, context, ended))
        .thenApply(answered -> {
          if (!reads.holdsAnswer(txn, answered.answer().bytes())) {
            throw txn.writes().isEmpty()
                ? Errors.refused(CoordinatorDriver.NO_MEMORY)
                : Errors.indeterminate(
                    "the transaction has committed, but this node has no memory left for the values that it read");
          }
          return answered;
        });
  }

  /// Passes a step of another node's transaction to a shard that this node leads. Does not block.
  public CompletableFuture<Outcome.Replied> applyStep(
      int shard, Transact step, DiskUse use, DispatchContext context, ReadMemory memory) {
    if (!(step.work() instanceof Txn work) || work.reads().isEmpty()) {
      return leaders.transact(shard, step, use, context);
    }
    var reads = new ReadReservation(shards, memory);
    return besideStore(shard, () -> reads.reserve(work, shard, context.deadline()))
        .thenCompose(_ -> leaders.transact(shard, step, use, context))
        .thenApply(replied -> {
          if (!reads.holdsAnswer(work, replied.reply().answerBytes())) {
            // The coordinator takes this for a lost reply, and asks again.
            throw Errors.indeterminate(
                "node %s has no memory left for what the transaction has read in shard %d"
                    .formatted(shards.self(), shard));
          }
          return replied;
        });
  }

  /// Runs work on the shard's executor, because it may have to read values from the disk.
  private static <T> CompletableFuture<T> besideStore(
      int shard, Supplier<CompletableFuture<T>> work) {
    return CompletableFuture.completedFuture(work)
        .thenComposeAsync(Supplier::get, BatchingScope.executor(shard));
  }

  private Coordinator coordinator(TxnId id, Txn txn, boolean anchorMayCommitLast) {
    Plan plan = Plan.PREPARE_ALL;
    if (anchorMayCommitLast) {
      plan = seemsOutdated(txn) ? Plan.CHECK_FIRST : Plan.ANCHOR_LAST;
    }
    long call = ThreadLocalRandom.current().nextLong();
    return new Coordinator(shards::shardOfStored, ShardTransactions.LIMITS, id, call, txn, plan);
  }

  private CompletableFuture<Answered> answer(
      Txn txn, DispatchContext context, CoordinatorDriver.Ended ended) {
    return switch (ended.outcome()) {
      case TxnOutcome.Answered(var answer, var written) ->
          CompletableFuture.completedFuture(new Answered(answer, written, ended.receipts()));
      case TxnOutcome.Unknown(var reason) when !txn.writes().isEmpty() ->
          throw unknown(reason, ended.trouble());
      case TxnOutcome.Unknown(var reason) -> refuse(reason, txn, context, ended);
      case TxnOutcome.NotApplied(var reason) -> refuse(reason, txn, context, ended);
    };
  }

  /// Returns a future that fails with the "not applied" error for `reason`. Another thread builds
  /// that error, because it may have to ask shards for their time.
  private CompletableFuture<Answered> refuse(
      TxnFailureReason reason, Txn txn, DispatchContext context, CoordinatorDriver.Ended ended) {
    return BlockingTask.fork(() -> {
      throw notApplied(reason, txn, context, ended);
    });
  }

  /// Whether a cross-shard transaction will probably fail: this node leads the shard that records
  /// its decision, and the values cached here already contradict one of its conditions.
  private boolean seemsOutdated(Txn txn) {
    int shard = shards.shardOfStored(txn.anchor());
    return txn.keys().stream().anyMatch(key -> shards.shardOfStored(key) != shard)
        && shards.routes().forWrite(shard, false) instanceof Route.Local(Replica replica)
        && txn.conditions().stream()
            .filter(check -> shards.shardOfStored(check.key()) == shard)
            .limit(CONDITIONS_PEEKED_MAX)
            .filter(check -> !(check instanceof TxnCondition.IfCount))
            .filter(check -> replica.reader().isCached(check.key()))
            .anyMatch(check -> !check.fits(peek(replica, check.key())));
  }

  private static @Nullable Value peek(Replica replica, Bytes key) {
    return replica
        .reader()
        .peek(key)
        .map(found -> new Value(found.value(), found.version(), found.expiresAtMs()))
        .orElse(null);
  }

  private static Failure unknown(TxnFailureReason reason, @Nullable Failure trouble) {
    return Errors.indeterminate(
        reason == TxnFailureReason.ANSWER_LOST
            ? "the transaction has committed, but its first answer was lost, and the values that it read or the versions that it wrote are no longer known"
            : "not all shards of the transaction have confirmed it in time; it may be applied, whole or not at all"
                + (trouble == null ? "" : ". The cause: " + Errors.asCause(trouble)));
  }

  private Failure notApplied(
      TxnFailureReason reason, Txn txn, DispatchContext context, CoordinatorDriver.Ended ended)
      throws InterruptedException {
    Failure trouble = ended.trouble();
    return switch (reason) {
      case TOO_LARGE -> Errors.readsTooMuch(ShardTransactions.LIMITS.readBytes());
      case FORGOTTEN -> forgotten(txn, context);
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

  private Failure forgotten(Txn txn, DispatchContext context) throws InterruptedException {
    return Errors.transactionForgotten(
        shards.shardOfStored(txn.anchor()),
        ShardTransactions.LIMITS.keepMs(),
        shardTimeMs(txn, context));
  }

  /// Returns the key among `awaited` whose lock blocked the transaction, or null if unknown.
  /// Replies do not name it, so it must be the only key awaited, or be locked in a local replica.
  private @Nullable Bytes lockedKey(Txn txn, List<Bytes> awaited) {
    if (awaited.size() == 1
        && txn.ranges().stream().noneMatch(range -> awaited.contains(range.key()))) {
      return awaited.getFirst();
    }
    Set<Bytes> written = txn.writes().stream().map(TxnWrite::key).collect(Collectors.toSet());
    return awaited.stream()
        .filter(key ->
            shards.routes().forRead(shards.shardOfStored(key), false)
                    instanceof Route.Local(var replica)
                && replica.isLocked(key, written.contains(key)))
        .findFirst()
        .orElse(null);
  }

  /// Starts to resolve the overdue transactions in the shards that this node leads. Does not block.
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
      if (time.nanos() - replica.appliedAtNanos() > IDLE_AFTER.toNanos()) {
        var _ = replica.write(NOTHING, time.after(ENTRY_WITHIN));
      }
      replica
          .overdue()
          .forEach(holder -> resolvers.run(new TxnResolver(shards::shardOfStored, holder)));
    } catch (InterruptedException _) {
      // The node stops.
    }
  }
}
