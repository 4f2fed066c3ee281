package io.ringhold.server.transaction;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.Trip;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Action;
import io.ringhold.txn.Command;
import io.ringhold.txn.Coordinator;
import io.ringhold.txn.Outcome;
import io.ringhold.txn.Reply;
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

/// One call of a transaction: gives its [Coordinator] the replies and timeouts until it reports.
final class Call {
  /// A call gives up after this time, so that a shard that is down does not keep keys locked in the
  /// others. A retry keeps its place in the queues.
  private static final Duration TRYING_MAX = Duration.ofSeconds(5);

  /// After a refusal, the other prepares get only this long, because some may have locked keys.
  private static final Duration WITHDRAWAL_WITHIN = Duration.ofMillis(100);

  /// A commit is not sent again this shortly before the call gives up, so that none is under way
  /// then.
  private static final Duration LAST_TRY_WITHIN = Duration.ofMillis(200);

  private final Coordinator coordinator;
  private final Resolvers resolvers;
  private final Steps steps;
  private final Time time;
  private final Deadline givesUp;
  private final Trip trip;
  private final Map<Integer, Receipt> receipts = new TreeMap<>();

  /// The prepares that were sent, without those that a node has certainly refused.
  private final List<Command> prepares = new ArrayList<>();

  private final LongPredicate findsRoom;
  private final CompletableFuture<Ended> result = new CompletableFuture<>();
  private boolean isLate;
  private long readBytes;
  private @Nullable Withdrawal withdrawal;
  private @Nullable Outcome outcome;
  private @Nullable Failure trouble;
  private List<Bytes> awaited = List.of();

  /// How many of the commands that were sent may have committed. [Steps.Way] never sends one twice,
  /// so at 0 an unknown outcome is certainly not applied.
  private int inDoubt;

  /// @param trouble the last failure of a command, if any
  /// @param awaited the keys that it was waiting for when its time ran out
  record Ended(
      Outcome outcome, List<Receipt> receipts, @Nullable Failure trouble, List<Bytes> awaited) {}

  /// A prepare that was refused, and the replies to the others that have come since.
  private record Withdrawal(Command refused, Deadline end, List<Steps.Heard> others) {}

  /// @param findsRoom takes memory for all values that the shards have read so far, if there is
  ///   some
  Call(
      Coordinator coordinator,
      Resolvers resolvers,
      Steps.Way way,
      Time time,
      Trip trip,
      LongPredicate findsRoom) {
    this.findsRoom = findsRoom;
    this.coordinator = coordinator;
    this.resolvers = resolvers;
    this.time = time;
    this.trip = trip;
    // So that the answer reaches a caller who still waits.
    long nanos = time.until(trip.deadline()) / 20 * 19;
    this.steps =
        new Steps(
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
      if (outcome != null) {
        result.complete(ended(outcome));
      }
    } catch (RuntimeException | Error e) {
      result.completeExceptionally(e);
    }
  }

  private void receive(Steps.Heard heard) {
    if (withdrawal != null) {
      withdrawal.others().add(heard);
      return;
    }
    if (heard.reply() instanceof Reply.Voted(var vote) && vote.bytes() > 0) {
      readBytes += vote.bytes();
      giveUpUnless(findsRoom.test(readBytes));
    }
    hear(heard);
  }

  private Ended ended(Outcome outcome) {
    return new Ended(
        outcome instanceof Outcome.Unknown(var reason) && inDoubt == 0
            ? new Outcome.NotApplied(reason)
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

  private void hear(Steps.Heard heard) {
    forgetIfRefused(heard);
    if (heard.reply() instanceof Reply.Decided) {
      inDoubt++;
    } else if (commits(heard.sent()) && !(heard.reply() instanceof Reply.Silent)) {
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
      if (heard.sent() instanceof Command.Commit && inDoubt == 0 && (isFull || trip.endsHere())) {
        throw why;
      }
      if (heard.sent() instanceof Command.Prepare && isFull && coordinator.awaits(heard.sent())) {
        withdrawAfter(heard.sent());
        return;
      }
      // If the anchor has certainly not committed, the other shards are freed without asking it.
      boolean isLastTry =
          heard.sent() instanceof Command.Abort
              || (heard.sent() instanceof Command.PrepareAndDecide
                  && (isFull || time.until(givesUp) < LAST_TRY_WITHIN.toNanos()));
      if (isLastTry && inDoubt == 0 && !prepares.isEmpty() && coordinator.awaits(heard.sent())) {
        withdraw();
        return;
      }
    }
    act(coordinator.on(heard.sent(), heard.reply()));
  }

  private void forgetIfRefused(Steps.Heard heard) {
    if (heard.reply() instanceof Reply.Elsewhere && heard.receipt() == null) {
      prepares.remove(heard.sent());
    }
  }

  /// Waits for the other prepares first, so that no shard that refuses one has to log a clean-up.
  private void withdrawAfter(Command refused) {
    withdrawal = new Withdrawal(refused, time.after(WITHDRAWAL_WITHIN), new ArrayList<>());
    wakeAt(withdrawal.end());
  }

  private void finish(Withdrawal due) {
    for (Steps.Heard heard : due.others()) {
      if (heard.reply() instanceof Reply.Decided) {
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

  private static boolean commits(Command command) {
    return command instanceof Command.Commit
        || command instanceof Command.Decide
        || command instanceof Command.PrepareAndDecide;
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

  private Command counted(Command command) {
    inDoubt += commits(command) ? 1 : 0;
    if (command instanceof Command.Prepare) {
      prepares.add(command);
    }
    return command;
  }
}
