package io.ringhold.server.transaction;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Action;
import io.ringhold.txn.Coordinator;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnOutcome;
import io.ringhold.txn.TxnReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Runs one call of a transaction. It gives its [Coordinator] the replies and timeouts until it
/// reports.
final class CoordinatorDriver {
  /// A call gives up after this time, so that a shard that is down does not keep keys locked in the
  /// others. A retry keeps its place in the queues.
  private static final Duration TRYING_MAX = Duration.ofSeconds(5);

  /// After a refusal, the other prepares get only this long, because some may have locked keys.
  private static final Duration WITHDRAWAL_WITHIN = Duration.ofMillis(100);

  /// A commit is not sent again this shortly before the call gives up, so that none is under way
  /// then.
  private static final Duration LAST_TRY_WITHIN = Duration.ofMillis(200);

  private final Coordinator coordinator;
  private final ResolverRunner resolvers;
  private final TxnCommandSender steps;
  private final Time time;
  private final Deadline givesUp;
  private final DispatchContext trip;
  private final Map<Integer, Receipt> receipts = new TreeMap<>();

  /// The prepares that were sent, without those that a node has certainly refused.
  private final List<TxnLogCommand> prepares = new ArrayList<>();

  private final LongPredicate findsRoom;
  private final CompletableFuture<Ended> result = new CompletableFuture<>();
  private boolean isLate;
  private long readBytes;
  private @Nullable Withdrawal withdrawal;
  private @Nullable TxnOutcome outcome;
  private @Nullable Failure trouble;
  private List<Bytes> awaited = List.of();

  /// How many of the commands that were sent may have committed. [TxnCommandSender.Way] never sends
  /// one twice, so at 0 an unknown outcome is certainly not applied.
  private int inDoubt;

  private int unansweredCommits;

  /// @param trouble the last failure of a command, if any
  /// @param awaited the keys that it was waiting for when its time ran out
  record Ended(
      TxnOutcome outcome, List<Receipt> receipts, @Nullable Failure trouble, List<Bytes> awaited) {}

  /// A prepare that was refused, and the replies to the others that have come since.
  private record Withdrawal(
      TxnLogCommand refused, Deadline end, List<TxnCommandSender.Heard> others) {}

  /// @param findsRoom takes memory for all values that the shards have read so far, if there is
  ///   some
  CoordinatorDriver(
      Coordinator coordinator,
      ResolverRunner resolvers,
      TxnCommandSender.Way way,
      Time time,
      DispatchContext trip,
      LongPredicate findsRoom) {
    this.findsRoom = findsRoom;
    this.coordinator = coordinator;
    this.resolvers = resolvers;
    this.time = time;
    this.trip = trip;
    // So that the answer reaches a caller who still waits.
    long nanos = time.until(trip.deadline()) / 20 * 19;
    this.steps =
        new TxnCommandSender(
            way, time, time.after(Duration.ofNanos(nanos)), heard -> handle(() -> receive(heard)));
    long tryingNanos = Math.min(TRYING_MAX.toNanos(), time.until(trip.deadline()) / 4 * 3);
    this.givesUp = time.after(Duration.ofNanos(tryingNanos));
  }

  /// Does not block. What depends on the result must not block either.
  CompletableFuture<Ended> start() {
    steps.execute(() -> handle(this::sendFirstSteps));
    wakeAt(givesUp);
    return result;
  }

  private void sendFirstSteps() {
    if (trip.isAbandoned().getAsBoolean()) {
      throw Errors.refused(Refusal.ABANDONED);
    }
    act(coordinator.start());
  }

  private void wakeAt(Deadline deadline) {
    var timer = time.schedule(time.until(deadline), () -> steps.execute(() -> handle(() -> {})));
    var _ = result.whenComplete((_, _) -> timer.cancel(false));
  }

  /// Handles one event, and then the timeouts that are due.
  private void handle(Runnable event) {
    if (result.isDone()) {
      return;
    }
    try {
      event.run();
      if (withdrawal instanceof Withdrawal due
          && (!steps.awaitsReplies() || time.until(due.end()) == 0)) {
        withdrawal = null;
        finish(due);
      }
      if (outcome == null && withdrawal == null && !isLate && time.until(givesUp) == 0) {
        isLate = true;
        awaited = coordinator.awaitedKeys();
        act(coordinator.expire());
      }
      if (outcome != null && !mayStillProveNotApplied()) {
        result.complete(ended(outcome));
      }
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }

  /// A commit may be waiting for its next try when the call gives up. Its refusal ends the doubt.
  private boolean mayStillProveNotApplied() {
    return outcome instanceof TxnOutcome.Unknown && inDoubt > 0 && inDoubt == unansweredCommits;
  }

  private void receive(TxnCommandSender.Heard heard) {
    if (withdrawal != null) {
      withdrawal.others().add(heard);
      return;
    }
    if (heard.reply() instanceof TxnReply.Voted(var vote) && vote.bytes() > 0) {
      readBytes += vote.bytes();
      giveUpUnless(findsRoom.test(readBytes));
    }
    hear(heard);
  }

  private Ended ended(TxnOutcome outcome) {
    return new Ended(
        outcome instanceof TxnOutcome.Unknown(var reason) && inDoubt == 0
            ? new TxnOutcome.NotApplied(reason)
            : outcome,
        List.copyOf(receipts.values()),
        trouble,
        awaited);
  }

  private void giveUpUnless(boolean hasMemory) {
    if (!hasMemory) {
      trouble =
          Errors.refused(
              Refusal.of(
                  Refusal.Reason.OVERLOADED,
                  "this node has no memory left for what the transaction reads; not applied, try again later"));
      act(coordinator.expire());
    }
  }

  private void hear(TxnCommandSender.Heard heard) {
    forgetIfRefused(heard);
    unansweredCommits -= commits(heard.sent()) ? 1 : 0;
    if (heard.reply() instanceof TxnReply.Decided) {
      inDoubt++;
    } else if (commits(heard.sent()) && !(heard.reply() instanceof TxnReply.Silent)) {
      inDoubt--;
    }
    if (heard.receipt() instanceof Receipt receipt) {
      receipts.merge(
          receipt.shard(), receipt, BinaryOperator.maxBy(Comparator.comparingLong(Receipt::index)));
    }
    if (heard.failure() instanceof Failure why) {
      trouble = why;
      boolean isFull =
          why.isRefusal(Refusal.Reason.OVERLOADED) || why.isRefusal(Refusal.Reason.DISK_FULL);
      if (heard.sent() instanceof TxnLogCommand.Commit
          && inDoubt == 0
          && (isFull || trip.endsHere())) {
        throw why;
      }
      if (heard.sent() instanceof TxnLogCommand.Prepare
          && isFull
          && coordinator.awaits(heard.sent())) {
        withdrawAfter(heard.sent());
        return;
      }
      // If the anchor has certainly not committed, the other shards are freed without asking it.
      boolean isLastTry =
          heard.sent() instanceof TxnLogCommand.Abort
              || (heard.sent() instanceof TxnLogCommand.PrepareAndDecide
                  && (isFull || time.until(givesUp) < LAST_TRY_WITHIN.toNanos()));
      if (isLastTry && inDoubt == 0 && !prepares.isEmpty() && coordinator.awaits(heard.sent())) {
        withdraw();
        return;
      }
    }
    act(coordinator.on(heard.sent(), heard.reply()));
  }

  private void forgetIfRefused(TxnCommandSender.Heard heard) {
    if (heard.reply() instanceof TxnReply.Elsewhere && heard.receipt() == null) {
      prepares.remove(heard.sent());
    }
  }

  /// Waits for the other prepares first, so that no shard that refuses one has to log a clean-up.
  private void withdrawAfter(TxnLogCommand refused) {
    withdrawal = new Withdrawal(refused, time.after(WITHDRAWAL_WITHIN), new ArrayList<>());
    wakeAt(withdrawal.end());
  }

  private void finish(Withdrawal due) {
    for (TxnCommandSender.Heard heard : due.others()) {
      if (heard.reply() instanceof TxnReply.Decided) {
        hear(heard); // An earlier call of this transaction has left its answer.
      } else {
        forgetIfRefused(heard);
      }
    }
    if (coordinator.awaits(due.refused())) {
      withdraw();
    }
  }

  private void withdraw() {
    act(
        coordinator.withdraw(
            prepares.stream().flatMap(one -> one.target().stream()).distinct().sorted().toList()));
  }

  private static boolean commits(TxnLogCommand command) {
    return command instanceof TxnLogCommand.Commit
        || command instanceof TxnLogCommand.Decide
        || command instanceof TxnLogCommand.PrepareAndDecide;
  }

  private void act(List<Action> actions) {
    for (Action action : actions) {
      switch (action) {
        case Action.Send(var command) -> steps.send(counted(command));
        case Action.SendLater(var command) -> steps.sendLater(counted(command));
        case Action.Run(var resolver) -> resolvers.run(resolver);
        case Action.Report(var reported) -> outcome = reported;
      }
    }
  }

  private TxnLogCommand counted(TxnLogCommand command) {
    if (commits(command)) {
      inDoubt++;
      unansweredCommits++;
    }
    if (command instanceof TxnLogCommand.Prepare) {
      prepares.add(command);
    }
    return command;
  }
}
