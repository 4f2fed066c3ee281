package io.ringhold.server.raft.replica;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.raft.log.GroupCommitQueue;
import io.ringhold.server.raft.replica.LeaseWaitQueues.Waiter;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.ShardMachine;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Hands a lease to the next waiter in the log entry that releases it, by placing the waiter's
/// write right after the release (ADR 20). This only chooses when that write is proposed. The shard
/// checks it like any other.
final class LeaseHandover {
  /// The most bytes that waiting acquirers' writes add to the log entry that releases their leases.
  static final int ADDED_BYTES_MAX = 64 * 1024;

  /// What a waiter needs of its replica.
  interface Leader {
    Outcome write(Command command, Deadline deadline) throws InterruptedException;

    /// Whether the key exists, and this replica still leads.
    boolean isTaken(Bytes key);

    void awaitState(BooleanSupplier condition, Deadline deadline) throws InterruptedException;
  }

  /// @param position the index of the waiter's write among the entry's commands
  private record Successor(Waiter waiter, int position) {}

  private final ShardMachine machine;
  private final GroupCommitQueue.Proposer log;
  private final Time time;
  private final LeaseWaitQueues queues;

  LeaseHandover(ShardMachine machine, GroupCommitQueue.Proposer log, Time time) {
    this.machine = machine;
    this.log = log;
    this.time = time;
    this.queues = new LeaseWaitQueues(time);
  }

  /// Queues for a lease, and returns the outcome of `write`, which acquires it. The write joins the
  /// log entry that releases the lease, or is proposed when the lease is free or `wait` is over. In
  /// that case it throws instead if `hasGone` says that the client has left.
  Outcome acquire(
      Leader leader, Command.Write write, Deadline wait, Deadline deadline, BooleanSupplier hasGone)
      throws InterruptedException {
    Waiter waiter = queues.join(write, hasGone);
    Outcome outcome = null;
    try {
      while (outcome == null) {
        awaitTurn(leader, waiter, wait);
        if (!waiter.claim()) {
          outcome = handedOver(waiter, deadline);
        } else if (hasGone.getAsBoolean()) {
          throw Errors.clientHasGone();
        } else {
          // It also writes after a timeout: in a retry, the holder may be the caller itself.
          outcome = leader.write(write, deadline);
        }
      }
      return outcome;
    } finally {
      queues.leave(waiter, !(outcome instanceof Outcome.Written));
    }
  }

  /// Waits until this waiter is first and the lease is free, its write has joined a release's log
  /// entry, or time is up. The first waiter watches the key, as a lease can end without a release.
  private void awaitTurn(Leader leader, Waiter waiter, Deadline wait) throws InterruptedException {
    BooleanSupplier isOver = () -> waiter.claimed().get() || time.until(wait) == 0;
    Bytes lease = waiter.name().lease();
    while (!isOver.getAsBoolean()) {
      if (!queues.isFirst(waiter)) {
        var _ = waiter.wakeup().tryAcquire(time.until(wait), NANOSECONDS);
      } else if (leader.isTaken(lease)) {
        leader.awaitState(
            () -> isOver.getAsBoolean() || !queues.isFirst(waiter) || !leader.isTaken(lease), wait);
      } else {
        return;
      }
    }
  }

  /// Waits for the outcome of a waiter's write that joined a release's log entry. Null if refused.
  private @Nullable Outcome handedOver(Waiter waiter, Deadline deadline)
      throws InterruptedException {
    while (waiter.claimed().get() && waiter.outcome().get() == null) {
      if (!waiter.wakeup().tryAcquire(time.until(deadline), NANOSECONDS)) {
        return inDoubt();
      }
    }
    return waiter.outcome().get();
  }

  private Outcome inDoubt() {
    return new Outcome.Indeterminate(
        "shard %d did not confirm the write that passes the lease on; it may still be applied"
            .formatted(machine.shard()));
  }

  /// Proposes the commands, with the next waiter's write after each release of a lease.
  ///
  /// @param stamp builds the timestamped entry, after the waiters are chosen. A lease dated before
  ///   its client asked would end while the client still counts on it
  CompletableFuture<List<Outcome>> propose(
      List<Command> gathered, Function<List<Command>, LogEntry> stamp) {
    List<Successor> successors = machine.leases() == 0 ? List.of() : claimSuccessors(gathered);
    if (successors.isEmpty()) {
      return log.propose(stamp.apply(gathered));
    }
    List<Command> commands = new ArrayList<>(gathered);
    successors.forEach(next -> commands.add(next.position(), next.waiter().write()));
    return CompletableFuture.completedFuture(commands)
        .thenApply(stamp)
        .thenCompose(log::propose) // so that the waiters also hear of what it throws
        .thenApply(outcomes -> answer(successors, outcomes))
        .whenComplete((_, error) -> {
          if (error != null) {
            successors.forEach(next -> next.waiter().tell(inDoubt()));
          }
        });
  }

  private List<Successor> claimSuccessors(List<Command> commands) {
    SequencedMap<Bytes, Successor> successors = new LinkedHashMap<>();
    int room = ADDED_BYTES_MAX;
    for (int i = 0; i < commands.size(); i++) {
      if (machine.leaseReleasedBy(commands.get(i)) instanceof Bytes lease
          && !successors.containsKey(lease) // a release and its retry can share an entry
          && queues.next(lease) instanceof Waiter next
          && LogEntryCodec.encodedBytesMax(next.write()) <= room
          && next.claim()) {
        room -= LogEntryCodec.encodedBytesMax(next.write());
        successors.put(lease, new Successor(next, i + 1 + successors.size()));
        next.wakeup().release();
      }
    }
    return List.copyOf(successors.values());
  }

  /// Gives each lease waiter its write's outcome, and returns the outcomes of the other commands.
  private static List<Outcome> answer(List<Successor> successors, List<Outcome> outcomes) {
    List<Outcome> others = new ArrayList<>(outcomes);
    for (Successor next : successors.reversed()) {
      next.waiter().tell(others.remove(next.position()));
    }
    return others;
  }
}
