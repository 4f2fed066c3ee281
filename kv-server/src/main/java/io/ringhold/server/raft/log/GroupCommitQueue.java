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
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The group commit queue of one shard. It collects the commands that arrive while a Raft log entry
/// is in flight, and proposes them together as the next entry.
///
/// An idle queue proposes at once; a busy one fills entries of up to
/// [CommandBacklog#COMMANDS_PER_ENTRY_MAX] commands, so one fsync and one round to the followers
/// serve them all. An entry costs the same processor time whatever it carries, so only one is in
/// flight. For the same reason the next entry waits a moment for the clients of the last one, as
/// most of them write again at once ([BatchDelay]), and longer on a node that is starved of
/// processor time ([EntryPacer]).
public final class GroupCommitQueue implements AutoCloseable {
  /// How late the queue may notice a passed deadline, and how often it reports an overdue entry. A
  /// timer for each command would cost as much as queueing the command.
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /// How long a finished transaction's clean-up command waits to share a log entry with others.
  private static final long CLEAN_UP_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// A starved node proposes a write at least this long before its deadline.
  private static final long URGENT_WITHIN_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final Consumer<Set<GroupCommitQueue>> WAKE_AFTER_BURST = GroupCommitQueue::wakeAll;

  public interface Proposer {
    /// Returns an outcome for each command. If the proposal fails, all get the same outcome.
    CompletableFuture<List<Outcome>> propose(LogEntry entry);
  }

  private final int shard;
  private final Function<List<Command>, CompletableFuture<List<Outcome>>> log;
  private final IntToLongFunction backpressure;
  private final LongSupplier interval;
  private final Runnable whileOverdue;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Condition idle = lock.newCondition();
  private final ProposalPause pause = new ProposalPause(System.nanoTime());
  private final CommandBacklog queue = new CommandBacklog();

  /// Whether a proposed entry has not been applied yet. `underWay` holds its commands.
  private boolean isBusy;

  private List<QueuedCommand> underWay = List.of();

  private final BatchDelay delay = new BatchDelay();
  private long appliedAtNanos = System.nanoTime();
  private long proposedAtNanos;
  private boolean closed;

  /// When to check for passed deadlines next: at most [#POLL_NANOS] after the earliest one.
  private long deadlinesDueAtNanos = System.nanoTime();

  /// The [#endOfInterval] that the queue's thread has last computed.
  private long pacedUntilNanos = System.nanoTime();

  /// The time before which backpressure holds back the next entry.
  private volatile long pausedUntilNanos = System.nanoTime();

  /// The newest lease renewal. While it is queued, entries skip backpressure, lest the lease end.
  private @Nullable QueuedCommand renewal;

  /// @param log makes one entry of the commands, and gives it to a [Proposer]
  /// @param backpressure returns the nanoseconds to wait after an entry of a given size in bytes
  /// @param interval see [EntryPacer#intervalNanos]
  /// @param whileOverdue runs at each poll while an entry takes much longer than the recent ones.
  ///   It must not block
  public GroupCommitQueue(
      int shard,
      Function<List<Command>, CompletableFuture<List<Outcome>>> log,
      IntToLongFunction backpressure,
      LongSupplier interval,
      Runnable whileOverdue) {
    this.shard = shard;
    this.log = log;
    this.backpressure = backpressure;
    this.interval = interval;
    this.whileOverdue = whileOverdue;
    // A virtual thread would queue behind the threads of all the writes that wait for it.
    Thread.ofPlatform().daemon().name("group-commit-" + shard).start(this::run);
  }

  /// Queues a command. The result completes when it is applied or refused, or the deadline passes.
  /// Callbacks on the result run on a thread of the shard, and must neither block nor submit.
  public CompletableFuture<Outcome> submit(Command command, Deadline deadline) {
    QueuedCommand waiting =
        new QueuedCommand(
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
  private @Nullable Outcome enqueue(QueuedCommand waiting) {
    lock.lock();
    try {
      if (closed) {
        return refused(Refusal.Reason.NOT_READY, "shard %d is closing on this node");
      }
      boolean joinsNextEntry = queue.joinsNextEntry(waiting);
      if (!joinsNextEntry && queue.isFull()) {
        return refused(
            Refusal.Reason.OVERLOADED,
            "shard %d has "
                + CommandBacklog.COMMANDS_MAX
                + " commands or "
                + CommandBacklog.BYTES_MAX
                + " bytes waiting, its limit; not applied, try again later");
      }
      if (!joinsNextEntry && wouldBeLate(waiting)) {
        return refused(
            Refusal.Reason.OVERLOADED,
            "shard %d has more writes waiting than it can commit before the deadline of this one; not applied, try again later");
      }
      queue.add(waiting);
      if (queue.hasWrites()) {
        pause.writeIsWaiting(waiting.sinceNanos());
      }
      boolean isRenewal = waiting.command() instanceof Command.Renew;
      if (isRenewal) {
        renewal = waiting;
      }
      if (waiting.deadline().atNanos() + POLL_NANOS - deadlinesDueAtNanos < 0) {
        deadlinesDueAtNanos = waiting.deadline().atNanos();
        // The thread of a queue that has been idle is woken below.
        if (isBusy || queue.awaited() > 1) {
          changed.signal();
        }
      }
      boolean mayBeDue = !isBusy && (isRenewal || mayShortenWait(waiting));
      // The wake-up waits for the end of a burst, or its first write would get its own entry.
      if (mayBeDue && !BatchingScope.afterwards(WAKE_AFTER_BURST, this)) {
        changed.signal();
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /// Whether the next entry may be due earlier now that this command has been added.
  private boolean mayShortenWait(QueuedCommand added) {
    if (queue.awaited() <= 1) {
      return true;
    }
    boolean isPaced =
        pacedUntilNanos - added.sinceNanos() > 0 && pacedUntilNanos - appliedAtNanos > 0;
    return isPaced ? endOfInterval() - pacedUntilNanos < 0 : delay.isFull(queue.awaited());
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
      return delay.progress(queue.awaited());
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
  private boolean wouldBeLate(QueuedCommand next) {
    return queue.first() instanceof QueuedCommand first
        && (next.command() instanceof Command.Write
            || (next.command() instanceof Command.Transact step && step.work() != null))
        && (isBusy || pausedUntilNanos - next.sinceNanos() > 0)
        && appliedAtNanos - first.sinceNanos() > 0
        && 2 * (next.sinceNanos() - first.sinceNanos()) > next.deadline().remainingNanos();
  }

  private void run() {
    try {
      for (List<QueuedCommand> group = take(); !group.isEmpty(); group = take()) {
        propose(group);
        // This is computed while the entry is in flight, so that no write waits for it.
        long nanos = backpressure.applyAsLong(group.stream().mapToInt(QueuedCommand::bytes).sum());
        pausedUntilNanos = System.nanoTime() + nanos;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Waits for the commands of the next log entry. The list is empty once the queue has shut down.
  private List<QueuedCommand> take() throws InterruptedException {
    lock.lock();
    try {
      List<QueuedCommand> group = List.of();
      while (group.isEmpty() && !isOver()) {
        long nanos = untilNext();
        if (nanos > 0) {
          boolean isIdle = !isBusy && queue.first() == null;
          changed.awaitNanos(
              isIdle ? nanos : Math.min(nanos, deadlinesDueAtNanos - System.nanoTime()));
          endPastDeadline();
          if (isBusy && nanosUntilOverdue() < 0) {
            whileOverdue.run();
          }
        } else {
          group = queue.removeEntry(this::refuseIfPastDeadline);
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
      // Each wake-up costs a thread switch, so the first one waits until the entry is overdue.
      return Math.max(POLL_NANOS, nanosUntilOverdue());
    }
    if (!(queue.first() instanceof QueuedCommand first)) {
      return Long.MAX_VALUE;
    }
    long now = System.nanoTime();
    if (pause.left(now) > 0) {
      return pause.left(now);
    }
    if (renewal != null && !renewal.outcome().isDone()) {
      return 0;
    }
    long cleanUpDueInNanos = first.sinceNanos() + CLEAN_UP_DELAY_NANOS - now;
    if (queue.awaited() == 0 && cleanUpDueInNanos > 0) {
      return cleanUpDueInNanos;
    }
    if (pausedUntilNanos - now > 0) {
      return pausedUntilNanos - now;
    }
    pacedUntilNanos = endOfInterval();
    return pacedUntilNanos - now > 0
        ? pacedUntilNanos - now
        : delay.remainingNanos(
            queue.awaited(), queue.firstAwaitedAtNanos(), queue.arrivedAtNanos(), now);
  }

  /// Returns until when a starved node holds back the next entry. That is in the past if the node
  /// is not starved, or if waiting would not make the entry cheaper.
  private long endOfInterval() {
    if (queue.isWorthAnEntry() || !delay.hasSeveralWriters()) {
      return appliedAtNanos;
    }
    long forCommit = Math.max(URGENT_WITHIN_NANOS, delay.overdueAfterNanos());
    long untilUrgent = queue.earliestDeadlineNanos() - forCommit - appliedAtNanos;
    return appliedAtNanos + Math.min(interval.getAsLong(), untilUrgent);
  }

  private long nanosUntilOverdue() {
    return proposedAtNanos + delay.overdueAfterNanos() - System.nanoTime();
  }

  private void endPastDeadline() {
    long now = System.nanoTime();
    if (deadlinesDueAtNanos - now > 0) {
      return;
    }
    for (QueuedCommand waiting : underWay) {
      if (waiting.deadline().isOver()) {
        waiting.answer(
            new Outcome.Indeterminate(
                "the deadline passed while shard %d was committing the write; it may still be applied"
                    .formatted(shard)));
      }
    }
    queue.removeIf(this::refuseIfPastDeadline);
    long untilEarliest =
        Stream.concat(underWay.stream(), queue.stream())
            .filter(waiting -> !waiting.outcome().isDone())
            .mapToLong(waiting -> waiting.deadline().atNanos() - now)
            .min()
            .orElse(POLL_NANOS);
    deadlinesDueAtNanos = now + Math.max(POLL_NANOS, untilEarliest);
  }

  private boolean refuseIfPastDeadline(QueuedCommand waiting) {
    if (!waiting.deadline().isOver()) {
      return false;
    }
    waiting.answer(
        refused(
            Refusal.Reason.DEADLINE,
            "the deadline passed while the write waited for shard %d; not applied"));
    return true;
  }

  private void propose(List<QueuedCommand> group) {
    RaftMeters.ENTRY_COMMANDS.record(group.size());
    var _ =
        outcomes(group.stream().map(QueuedCommand::command).toList())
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

  private void applied(List<QueuedCommand> group) {
    int commands = 0;
    double steps = 0;
    for (QueuedCommand waiting : group) {
      steps += waiting.isStepAcrossShards() ? 1 : 0;
      commands += waiting.isCleanUp() ? 0 : 1;
    }
    lock.lock();
    try {
      isBusy = false;
      underWay = List.of();
      appliedAtNanos = System.nanoTime();
      int expected = Math.min(CommandBacklog.COMMANDS_PER_ENTRY_MAX, commands + queue.awaited());
      delay.applied(expected, steps / Math.max(1, commands), proposedAtNanos, appliedAtNanos);
      idle.signalAll();
      if (queue.first() != null) { // else the next command wakes the queue
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits out the cool-down of earlier pauses of proposals. Call it before [#hold].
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

  /// Pauses proposals until `holder` calls [#release] or the pause has lasted `longest`, unless
  /// other holders still need it. Returns when no entry is in flight, or when the pause has ended.
  /// It does not wait for a cool-down, because its caller may be holding other shards.
  public void hold(Object holder, Duration longest) throws InterruptedException {
    lock.lock();
    try {
      long now = System.nanoTime();
      pause.join(holder, longest, now);
      if (queue.hasWrites()) {
        pause.writeIsWaiting(now);
      }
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
      changed.signal();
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
    List<QueuedCommand> refused;
    lock.lock();
    try {
      closed = true;
      refused = queue.stream().toList();
      queue.removeIf(_ -> true);
      changed.signal();
    } finally {
      lock.unlock();
    }
    refused.forEach(waiting ->
        waiting.answer(
            refused(Refusal.Reason.NOT_READY, "shard %d is closing on this node; not applied")));
  }
}
