package io.ringhold.server.raft.replica;

import static io.ringhold.server.failure.BlockingTask.fork;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.BlockingTask;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Condition;
import io.ringhold.server.shard.Operation;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Query;
import io.ringhold.server.shard.QueryResult;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Attempt;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand.Abort;
import io.ringhold.txn.TxnLogCommand.Prepare;
import io.ringhold.txn.TxnReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Makes reads and writes that hit a transaction's lock wait and retry on the shard's leader, which
/// is the first to know when they can proceed.
final class LockWaits {
  /// The longest wait between retries. A retry renews the queue place and notices a lost leader.
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  /// A blocked request is not retried this close to its deadline, as its outcome could be unknown.
  private static final Duration MARGIN = Duration.ofMillis(100);

  /// What a waiter needs of its replica.
  interface Leader {
    /// Proposes a command without waiting for the locks that it meets.
    CompletableFuture<Outcome> proposeOnce(Command command, Deadline deadline);

    /// Returns null while this replica leads, and otherwise the refusal to send to the client.
    @Nullable Refusal notLeading();

    void awaitState(BooleanSupplier condition, Deadline deadline) throws InterruptedException;
  }

  private final ShardMachine machine;
  private final Time time;
  private final LongAdder conflicts = new LongAdder();
  private final LongAdder conflictsOfTheNode;

  LockWaits(ShardMachine machine, Time time, LongAdder conflictsOfTheNode) {
    this.conflictsOfTheNode = conflictsOfTheNode;
    this.machine = machine;
    this.time = time;
  }

  long conflicts() {
    return conflicts.sum();
  }

  /// Proposes a command without blocking. If it meets a lock, a new thread waits and retries it.
  CompletableFuture<Outcome> propose(
      Leader leader, Command command, Deadline deadline, BooleanSupplier hasGone) {
    return leader
        .proposeOnce(command, deadline)
        .thenCompose(outcome ->
            isBlocked(outcome)
                ? fork(() -> retry(leader, command, outcome, deadline, hasGone))
                : CompletableFuture.completedFuture(outcome));
  }

  private Outcome retry(
      Leader leader, Command command, Outcome outcome, Deadline deadline, BooleanSupplier hasGone)
      throws InterruptedException {
    conflicts.increment();
    conflictsOfTheNode.increment();
    return switch (command) {
      case Command.Transact(var step) -> inTurn(leader, command, step.attempt(), outcome, deadline);
      case Command.Write write -> {
        Outcome last =
            time.until(deadline) > MARGIN.toNanos() && !hasGone.getAsBoolean()
                ? queue(leader, write, deadline)
                : outcome;
        yield isBlocked(last)
            ? new Outcome.Refused(Refusal.locked(machine.shard(), lockedKey(write)))
            : last;
      }
      default -> outcome;
    };
  }

  /// Returns the key or lease of this write that a transaction has locked, or null if none is.
  private @Nullable Bytes lockedKey(Command.Write write) {
    for (Operation operation : write.operations()) {
      if (isLocked(operation.key(), true)) {
        return operation.key();
      }
      if (operation.condition() instanceof Condition.IfHeld fence
          && isLocked(fence.lease(), false)) {
        return fence.lease();
      }
    }
    return null;
  }

  boolean isLocked(Bytes key, boolean writes) {
    return machine.ask(shard -> shard.isLocked(key, writes), false);
  }

  private Outcome queue(Leader leader, Command.Write write, Deadline deadline)
      throws InterruptedException {
    var id = new TxnId(machine.writtenAtMs(), Bytes.EMPTY, ThreadLocalRandom.current().nextLong());
    var queued = new Command.Queued(id, write);
    Outcome first = BlockingTask.await(leader.proposeOnce(queued, deadline));
    Outcome last = inTurn(leader, queued, queued.place(), first, deadline);
    if (last instanceof Outcome.Refused) {
      // Without this abort, a retry would wait behind the claims of this try.
      var leave = new Command.Transact(new Abort(queued.place()));
      var _ = leader.proposeOnce(leave, time.after(RETRY_INTERVAL));
    }
    return last;
  }

  /// Proposes a blocked command again until it is not blocked or time is up, and returns the last
  /// outcome. If younger transactions block it, it returns at once so the caller can abort them.
  private Outcome inTurn(
      Leader leader, Command command, Attempt attempt, Outcome first, Deadline deadline)
      throws InterruptedException {
    boolean prepares = command instanceof Command.Transact(Prepare _);
    Outcome outcome = first;
    while (isBlocked(outcome)
        && !(outcome instanceof Outcome.Replied(_, TxnReply.Blocked(var younger))
            && !younger.isEmpty())
        && await(
            leader,
            () -> machine.ask(shard -> shard.isTurnOf(attempt, prepares), true),
            deadline)) {
      outcome = BlockingTask.await(leader.proposeOnce(command, deadline));
    }
    return outcome;
  }

  private static boolean isBlocked(Outcome outcome) {
    return outcome instanceof Outcome.Replied(_, TxnReply.Blocked _)
        || (outcome instanceof Outcome.Refused(var refusal)
            && refusal.reason() == Refusal.Reason.LOCKED);
  }

  /// Answers a query, and waits for the locks that it meets. A follower refuses instead of waiting.
  QueryResult read(Leader leader, Query query, Deadline deadline) throws InterruptedException {
    QueryResult answer = machine.answerUnlessLocked(query, null);
    while (answer instanceof QueryResult.Locked(var awaited)) {
      if (leader.notLeading() instanceof Refusal refusal) {
        return new QueryResult.Refused(refusal);
      }
      BooleanSupplier isFree =
          () -> machine.ask(shard -> shard.beforeRead(query.range(), awaited).isEmpty(), true);
      if (!await(leader, isFree, deadline)) {
        Bytes key = query instanceof Query.Get get ? get.key() : null;
        return new QueryResult.Refused(Refusal.locked(machine.shard(), key));
      }
      answer = machine.answerUnlessLocked(query, awaited);
    }
    return answer;
  }

  /// Waits a short time for the condition, and returns whether there is time for another try.
  private boolean await(Leader leader, BooleanSupplier condition, Deadline deadline)
      throws InterruptedException {
    long nanos = Math.min(RETRY_INTERVAL.toNanos(), time.until(deadline) - MARGIN.toNanos());
    leader.awaitState(condition, time.after(Duration.ofNanos(nanos)));
    return time.until(deadline) > MARGIN.toNanos();
  }
}
