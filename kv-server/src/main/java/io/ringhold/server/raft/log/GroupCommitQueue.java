package io.ringhold.server.raft.log;

import io.ringhold.server.raft.ratis.RaftMeters;
import io.ringhold.server.raft.ratis.RatisFailures;
import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.LogEntry;
import io.ringhold.server.shard.LogEntryCodec;
import io.ringhold.server.shard.Outcome;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.BatchingScope;
import io.ringhold.server.time.Deadline;
import io.ringhold.txn.TxnLogCommand.Commit;
import io.ringhold.txn.TxnLogCommand.Settle;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/// The group commit queue of one shard. It collects the commands that arrive while a Raft log entry
/// is in flight, and proposes them together as the next entry.
///
/// An idle queue proposes at once; a busy one fills entries of up to [#COMMANDS_PER_ENTRY_MAX]
/// commands, so one fsync and one round to the followers serve them all. An entry costs the same
/// processor time whatever it carries, so only one is in flight. For the same reason the next entry
/// waits a moment for the clients of the last one, as most of them write again at once
/// ([BatchDelay]).
public final class GroupCommitQueue implements AutoCloseable {
  private static final int COMMANDS_PER_ENTRY_MAX = 256;
  private static final int ENTRY_BYTES_TARGET = 512 * 1024;
  private static final int WAITING_COMMANDS_MAX = 4_096;
  private static final long WAITING_BYTES_MAX = 16 * 1024 * 1024;

  /// How often the queue checks for passed deadlines. A timer for each command would cost as much
  /// as queueing the command.
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// How long a finished transaction's clean-up command waits to share a log entry with others.
  private static final long CLEAN_UP_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final Consumer<Set<GroupCommitQueue>> WAKE_AFTER_BURST = GroupCommitQueue::wakeAll;

  public interface Proposer {
    /// Returns an outcome for each command. If the proposal fails, all get the same outcome.
    CompletableFuture<List<Outcome>> propose(LogEntry entry);
  }

  private record Waiting(
      Command command,
      int bytes,
      long sinceNanos,
      Deadline deadline,
      CompletableFuture<Outcome> outcome) {
    boolean isCleanUp() {
      return command instanceof Command.Transact(Settle _);
    }

    /// Whether the command writes nothing, and only needs some entry to be committed.
    boolean isEmpty() {
      return command.equals(Command.Write.NOTHING);
    }

    boolean isStepAcrossShards() {
      return command instanceof Command.Transact(var step)
          && !(step instanceof Commit)
          && !isCleanUp();
    }

    void answer(Outcome answer) {
      outcome.complete(answer);
    }
  }

  private final int shard;
  private final Function<List<Command>, CompletableFuture<List<Outcome>>> log;
  private final IntToLongFunction backpressure;
  private final Runnable whileOverdue;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Condition idle = lock.newCondition();
  private final ProposalPause pause = new ProposalPause(System.nanoTime());
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();
  private long queuedBytes;

  /// The number of queued commands, without the clean-ups of transactions.
  private int awaited;

  /// The number of queued commands that write nothing. They add no work, so they join the next
  /// entry even if the queue is full. Otherwise a cluster snapshot would need room in all queues.
  private int empty;

  private long firstAwaitedAtNanos;
  private long arrivedAtNanos;

  /// Whether a proposed entry has not been applied yet. `underWay` holds its commands.
  private boolean isBusy;

  private List<Waiting> underWay = List.of();

  private final BatchDelay delay = new BatchDelay();
  private long appliedAtNanos = System.nanoTime();
  private long polledAtNanos = System.nanoTime();
  private long proposedAtNanos;
  private boolean closed;

  /// The time before which backpressure holds back the next entry.
  private volatile long pausedUntilNanos = System.nanoTime();

  /// The newest lease renewal. While it is queued, entries skip backpressure, lest the lease end.
  private @Nullable Waiting renewal;

  /// @param log makes one entry of the commands, and gives it to a [Proposer]
  /// @param backpressure returns the nanoseconds to wait after an entry of a given size in bytes
  /// @param whileOverdue runs at each poll while an entry takes much longer than the recent ones.
  ///   It must not block
  public GroupCommitQueue(
      int shard,
      Function<List<Command>, CompletableFuture<List<Outcome>>> log,
      IntToLongFunction backpressure,
      Runnable whileOverdue) {
    this.shard = shard;
    this.log = log;
    this.backpressure = backpressure;
    this.whileOverdue = whileOverdue;
    // A virtual thread would queue behind the threads of all the writes that wait for it.
    Thread.ofPlatform().daemon().name("group-commit-" + shard).start(this::run);
  }

  /// Queues a command. The result completes when it is applied or refused, or the deadline passes.
  /// Callbacks on the result run on a thread of the shard, and must neither block nor submit.
  public CompletableFuture<Outcome> submit(Command command, Deadline deadline) {
    Waiting waiting =
        new Waiting(
            command,
            LogEntryCodec.encodedBytesMax(command),
            System.nanoTime(),
            deadline,
            new CompletableFuture<>());
    if (enqueue(waiting) instanceof Outcome refused) {
      waiting.answer(refused);
    }
    return waiting.outcome();
  }

  /// Adds the command to the queue and returns null, or returns why it is refused.
  private @Nullable Outcome enqueue(Waiting waiting) {
    lock.lock();
    try {
      if (closed) {
        return refused(Refusal.Reason.NOT_READY, "shard %d is closing on this node");
      }
      boolean joinsNextEntry = waiting.isEmpty() && empty < COMMANDS_PER_ENTRY_MAX;
      if (!joinsNextEntry
          && (queue.size() >= WAITING_COMMANDS_MAX || queuedBytes > WAITING_BYTES_MAX)) {
        return refused(
            Refusal.Reason.OVERLOADED,
            "shard %d has "
                + WAITING_COMMANDS_MAX
                + " commands or "
                + WAITING_BYTES_MAX
                + " bytes waiting, its limit; not applied, try again later");
      }
      if (!joinsNextEntry && wouldBeLate(waiting)) {
        return refused(
            Refusal.Reason.OVERLOADED,
            "shard %d has more writes waiting than it can commit before the deadline of this one; not applied, try again later");
      }
      queue.add(waiting);
      boolean isRenewal = waiting.command() instanceof Command.Renew;
      if (isRenewal) {
        renewal = waiting;
      }
      queuedBytes += waiting.bytes();
      firstAwaitedAtNanos = awaited == 0 ? waiting.sinceNanos() : firstAwaitedAtNanos;
      awaited += waiting.isCleanUp() ? 0 : 1;
      empty += waiting.isEmpty() ? 1 : 0;
      arrivedAtNanos = waiting.sinceNanos();
      boolean mayBeDue = !isBusy && (awaited <= 1 || isRenewal || delay.isFull(awaited));
      // The wake-up waits for the end of a burst, or its first write would get its own entry.
      if (mayBeDue && !BatchingScope.afterwards(WAKE_AFTER_BURST, this)) {
        changed.signal();
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /// Wakes the idle queues that one burst has given their first command, or has filled.
  private static void wakeAll(Set<GroupCommitQueue> queues) {
    boolean isComplete =
        BatchDelay.isBurstComplete(queues.stream().map(GroupCommitQueue::progress).toList());
    queues.forEach(queue -> queue.wake(isComplete));
  }

  private BatchDelay.Progress progress() {
    lock.lock();
    try {
      return delay.progress(awaited);
    } finally {
      lock.unlock();
    }
  }

  private void wake(boolean isBurstComplete) {
    lock.lock();
    try {
      if (!isBusy) {
        if (isBurstComplete) {
          delay.expectNoMore();
        }
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Whether to refuse a write because the queue is held up, and its oldest command has waited over
  /// half of the time that this write has left. It is false if no entry was applied in that wait,
  /// as the shard may have lost its majority instead, and for a lease renewal, lest the lease end.
  private boolean wouldBeLate(Waiting next) {
    Waiting first = queue.peekFirst();
    return first != null
        && (next.command() instanceof Command.Write
            || (next.command() instanceof Command.Transact step && step.work() != null))
        && (isBusy || pausedUntilNanos - next.sinceNanos() > 0)
        && appliedAtNanos - first.sinceNanos() > 0
        && 2 * (next.sinceNanos() - first.sinceNanos()) > next.deadline().remainingNanos();
  }

  private void run() {
    try {
      for (List<Waiting> group = take(); !group.isEmpty(); group = take()) {
        propose(group);
        // This is computed while the entry is in flight, so that no write waits for it.
        long nanos = backpressure.applyAsLong(group.stream().mapToInt(Waiting::bytes).sum());
        pausedUntilNanos = System.nanoTime() + nanos;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for the commands of the next log entry. The list is empty once the queue has shut down.
  private List<Waiting> take() throws InterruptedException {
    lock.lock();
    try {
      List<Waiting> group = new ArrayList<>();
      while (group.isEmpty() && !isOver()) {
        long nanos = untilNext();
        if (nanos > 0) {
          changed.awaitNanos(nanos);
          endPastDeadline();
          if (isBusy && nanosUntilOverdue() < 0) {
            whileOverdue.run();
          }
        } else {
          fill(group);
        }
      }
      isBusy = true;
      underWay = group;
      proposedAtNanos = System.nanoTime();
      return group;
    } finally {
      lock.unlock();
    }
  }

  private boolean isOver() {
    return closed && (!isBusy || underWay.stream().allMatch(waiting -> waiting.outcome().isDone()));
  }

  /// Returns how many nanoseconds to wait before the next entry, or 0 when it is due.
  private long untilNext() {
    if (isBusy) {
      // Each poll costs a thread switch, so the first one waits until the entry is overdue.
      return Math.max(POLL_NANOS, nanosUntilOverdue());
    }
    if (queue.isEmpty()) {
      return Long.MAX_VALUE;
    }
    long now = System.nanoTime();
    if (pause.left(now) > 0) {
      return Math.min(POLL_NANOS, pause.left(now));
    }
    if (renewal != null && !renewal.outcome().isDone()) {
      return 0;
    }
    long cleanUpDueInNanos = queue.getFirst().sinceNanos() + CLEAN_UP_DELAY_NANOS - now;
    if (awaited == 0 && cleanUpDueInNanos > 0) {
      return cleanUpDueInNanos;
    }
    return pausedUntilNanos - now > 0
        ? Math.min(POLL_NANOS, pausedUntilNanos - now)
        : delay.remainingNanos(awaited, firstAwaitedAtNanos, arrivedAtNanos, now);
  }

  private long nanosUntilOverdue() {
    return delay.nanosUntilOverdue(System.nanoTime() - proposedAtNanos);
  }

  private void endPastDeadline() {
    if (System.nanoTime() - polledAtNanos < POLL_NANOS) {
      return;
    }
    polledAtNanos = System.nanoTime();
    for (Waiting waiting : underWay) {
      if (waiting.deadline().isOver()) {
        waiting.answer(
            new Outcome.Indeterminate(
                "the deadline passed while shard %d was committing the write; it may still be applied"
                    .formatted(shard)));
      }
    }
    queue.removeIf(this::refuseIfPastDeadline);
  }

  private boolean refuseIfPastDeadline(Waiting waiting) {
    if (!waiting.deadline().isOver()) {
      return false;
    }
    dequeued(waiting);
    waiting.answer(
        refused(
            Refusal.Reason.DEADLINE,
            "the deadline passed while the write waited for shard %d; not applied"));
    return true;
  }

  private void dequeued(Waiting waiting) {
    queuedBytes -= waiting.bytes();
    awaited -= waiting.isCleanUp() ? 0 : 1;
    empty -= waiting.isEmpty() ? 1 : 0;
  }

  private void fill(List<Waiting> group) {
    int bytes = 0;
    while (!queue.isEmpty() && fits(group, bytes, queue.getFirst())) {
      Waiting next = queue.removeFirst();
      if (!refuseIfPastDeadline(next)) {
        dequeued(next);
        bytes += next.bytes();
        group.add(next);
      }
    }
    if (empty > 0 && !goesAlone(group.getFirst().command())) {
      List<Waiting> joining = queue.stream().filter(Waiting::isEmpty).toList();
      queue.removeIf(Waiting::isEmpty);
      joining.forEach(this::dequeued);
      group.addAll(joining);
    }
  }

  private static boolean fits(List<Waiting> group, int bytes, Waiting next) {
    return group.isEmpty()
        || (group.size() < COMMANDS_PER_ENTRY_MAX
            && bytes + next.bytes() <= ENTRY_BYTES_TARGET
            && !goesAlone(next.command())
            && !goesAlone(group.getFirst().command()));
  }

  private static boolean goesAlone(Command command) {
    return command instanceof Command.Split || command instanceof Command.Install;
  }

  private void propose(List<Waiting> group) {
    RaftMeters.ENTRY_COMMANDS.record(group.size());
    var _ =
        outcomes(group.stream().map(Waiting::command).toList())
            .whenComplete((outcomes, error) -> {
              applied(group);
              BatchingScope.of(() -> {
                for (int i = 0; i < group.size(); i++) {
                  group.get(i).answer(error == null ? outcomes.get(i) : unknown(error));
                }
              });
            });
  }

  /// Proposes the commands. An exception fails the result, and does not end the queue's thread.
  private CompletableFuture<List<Outcome>> outcomes(List<Command> commands) {
    try {
      return log.apply(commands);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Outcome unknown(Throwable error) {
    return new Outcome.Indeterminate(
        "shard %d failed while it committed the write (%s); it may still be applied"
            .formatted(shard, RatisFailures.message(error)));
  }

  private void applied(List<Waiting> group) {
    int commands = 0;
    double steps = 0;
    for (Waiting waiting : group) {
      steps += waiting.isStepAcrossShards() ? 1 : 0;
      commands += waiting.isCleanUp() ? 0 : 1;
    }
    lock.lock();
    try {
      isBusy = false;
      underWay = List.of();
      appliedAtNanos = System.nanoTime();
      int expected = Math.min(COMMANDS_PER_ENTRY_MAX, commands + awaited);
      delay.applied(expected, steps / Math.max(1, commands), proposedAtNanos, appliedAtNanos);
      idle.signalAll();
      if (!queue.isEmpty()) { // else the next command wakes the queue
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits out the cool-down that follows each pause of proposals, so that [#hold] need not wait.
  public void awaitRest() throws InterruptedException {
    lock.lock();
    try {
      for (long nanos; (nanos = pause.rest(System.nanoTime())) > 0; ) {
        idle.awaitNanos(nanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits out any cool-down, then pauses proposals until `holder` calls [#release] or the pause
  /// has lasted `longest`, unless other holders still need it. Returns when no entry is in flight,
  /// or when the pause has ended.
  public void hold(Object holder, Duration longest) throws InterruptedException {
    lock.lock();
    try {
      awaitRest();
      pause.join(holder, longest, System.nanoTime());
      for (long nanos; isBusy && (nanos = pause.left(System.nanoTime())) > 0; ) {
        idle.awaitNanos(nanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Lowers `holder`'s limit on the running pause of proposals, counted from the pause's start.
  public void shortenHold(Object holder, Duration longest) {
    lock.lock();
    try {
      pause.shorten(holder, longest, System.nanoTime());
    } finally {
      lock.unlock();
    }
  }

  public void release(Object holder) {
    lock.lock();
    try {
      pause.leave(holder, System.nanoTime());
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  private Outcome refused(Refusal.Reason reason, String message) {
    return new Outcome.Refused(Refusal.of(reason, message.formatted(shard)));
  }

  /// Refuses the queued commands. An entry that is in flight still gets its outcome.
  @Override
  public void close() {
    List<Waiting> refused;
    lock.lock();
    try {
      closed = true;
      refused = List.copyOf(queue);
      queue.clear();
      queuedBytes = 0;
      awaited = 0;
      empty = 0;
      changed.signal();
    } finally {
      lock.unlock();
    }
    refused.forEach(waiting ->
        waiting.answer(
            refused(Refusal.Reason.NOT_READY, "shard %d is closing on this node; not applied")));
  }
}
