package io.ringhold.server.transaction;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.time.Deadline;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Coordinator;
import io.ringhold.txn.TxnAction;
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

/// Drives one commit attempt of a transaction: it sends the commands of a [Coordinator], and feeds
/// it the replies and timeouts until it reports an outcome.
final class CoordinatorDriver {
  static final Refusal NO_MEMORY =
      Refusal.of(
          Refusal.Reason.OVERLOADED,
          "this node has no memory left for what the transaction reads; not applied, try again later");

  /// The longest that one commit attempt keeps trying, so that a shard that is down does not keep
  /// keys locked in other shards. The client's retry keeps its priority for the locks.
  private static final Duration TRYING_MAX = Duration.ofSeconds(5);

  /// After a prepare is refused, the longest wait for the other prepares before locks are freed.
  private static final Duration WITHDRAWAL_WITHIN = Duration.ofMillis(100);

  /// A failed `PrepareAndDecide` that certainly did not commit is not sent again if the attempt has
  /// less time left than this, so that no commit is in flight when it gives up.
  private static final Duration LAST_TRY_WITHIN = Duration.ofMillis(200);

  private final Coordinator coordinator;
  private final ResolverRunner resolvers;
  private final TxnCommandSender sender;
  private final Time time;
  private final Deadline givesUp;
  private final DispatchContext context;
  private final Map<Integer, Receipt> receipts = new TreeMap<>();

  /// The `Prepare` commands sent so far that may have taken locks: all but those certainly refused.
  private final List<TxnLogCommand> prepares = new ArrayList<>();

  private final LongPredicate findsRoom;
  private final CompletableFuture<Ended> result = new CompletableFuture<>();
  private boolean isLate;
  private long readBytes;
  private @Nullable Withdrawal withdrawal;
  private @Nullable TxnOutcome outcome;
  private @Nullable Failure trouble;
  private List<Bytes> awaited = List.of();

  /// The number of sent commands that may have committed the transaction. The transport never
  /// repeats a command by itself, so at 0 this call has certainly applied nothing.
  private int inDoubt;

  private int unansweredCommits;

  /// @param trouble the last failure of a command, if any
  /// @param awaited the keys that the transaction was waiting for when its time ran out
  record Ended(
      TxnOutcome outcome, List<Receipt> receipts, @Nullable Failure trouble, List<Bytes> awaited) {}

  /// A prepare that was refused, and the replies to the others that have come since.
  private record Withdrawal(
      TxnLogCommand refused, Deadline end, List<TxnCommandSender.Response> others) {}

  /// @param findsRoom gets the total bytes read so far, and returns whether memory was reserved
  CoordinatorDriver(
      Coordinator coordinator,
      ResolverRunner resolvers,
      TxnCommandSender.Transport transport,
      Time time,
      DispatchContext context,
      LongPredicate findsRoom) {
    this.findsRoom = findsRoom;
    this.coordinator = coordinator;
    this.resolvers = resolvers;
    this.time = time;
    this.context = context;
    // The commands time out a little early, so that the answer reaches a caller who still waits.
    long nanos = time.until(context.deadline()) / 20 * 19;
    this.sender =
        new TxnCommandSender(
            transport,
            time,
            time.after(Duration.ofNanos(nanos)),
            response -> handle(() -> receive(response)));
    long tryingNanos = Math.min(TRYING_MAX.toNanos(), time.until(context.deadline()) / 4 * 3);
    this.givesUp = time.after(Duration.ofNanos(tryingNanos));
  }

  /// Starts the attempt without blocking. Callbacks on the result must not block either.
  CompletableFuture<Ended> start() {
    sender.execute(() -> handle(this::sendFirstSteps));
    wakeAt(givesUp);
    return result;
  }

  private void sendFirstSteps() {
    if (context.call().hasGone()) {
      throw Errors.refused(Refusal.ABANDONED);
    }
    act(coordinator.start());
  }

  private void wakeAt(Deadline deadline) {
    var timer = time.schedule(time.until(deadline), () -> sender.execute(() -> handle(() -> {})));
    var _ = result.whenComplete((_, _) -> timer.cancel(false));
  }

  private void handle(Runnable event) {
    if (result.isDone()) {
      return;
    }
    try {
      event.run();
      if (withdrawal instanceof Withdrawal due
          && (!sender.awaitsReplies() || time.until(due.end()) == 0)) {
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

  /// Whether the outcome is unknown only because of commits in flight, which may yet be refused.
  private boolean mayStillProveNotApplied() {
    return outcome instanceof TxnOutcome.Unknown && inDoubt > 0 && inDoubt == unansweredCommits;
  }

  private void receive(TxnCommandSender.Response response) {
    if (withdrawal != null) {
      withdrawal.others().add(response);
      return;
    }
    if (response.reply() instanceof TxnReply.Voted(var vote) && vote.bytes() > 0) {
      readBytes += vote.bytes();
      if (!findsRoom.test(readBytes)) {
        trouble = Errors.refused(NO_MEMORY);
        act(coordinator.expire());
      }
    }
    onResponse(response);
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

  private void onResponse(TxnCommandSender.Response response) {
    forgetIfRefused(response);
    unansweredCommits -= commits(response.sent()) ? 1 : 0;
    if (response.reply() instanceof TxnReply.Decided) {
      inDoubt++;
    } else if (commits(response.sent()) && !(response.reply() instanceof TxnReply.Silent)) {
      inDoubt--;
    }
    if (response.receipt() instanceof Receipt receipt) {
      receipts.merge(
          receipt.shard(), receipt, BinaryOperator.maxBy(Comparator.comparingLong(Receipt::index)));
    }
    if (response.failure() instanceof Failure why) {
      trouble = why;
      boolean isFull =
          why.isRefusal(Refusal.Reason.OVERLOADED) || why.isRefusal(Refusal.Reason.DISK_FULL);
      if (response.sent() instanceof TxnLogCommand.Commit
          && inDoubt == 0
          && (isFull || context.endsHere())) {
        throw why;
      }
      if (response.sent() instanceof TxnLogCommand.Prepare
          && isFull
          && coordinator.awaits(response.sent())) {
        withdrawAfter(response.sent());
        return;
      }
      // If the anchor has certainly not committed, the other shards are freed without asking it.
      boolean isLastTry =
          response.sent() instanceof TxnLogCommand.Abort
              || (response.sent() instanceof TxnLogCommand.PrepareAndDecide
                  && (isFull || time.until(givesUp) < LAST_TRY_WITHIN.toNanos()));
      if (isLastTry && inDoubt == 0 && !prepares.isEmpty() && coordinator.awaits(response.sent())) {
        withdraw();
        return;
      }
    }
    act(coordinator.on(response.sent(), response.reply()));
  }

  private void forgetIfRefused(TxnCommandSender.Response response) {
    if (response.reply() instanceof TxnReply.Elsewhere && response.receipt() == null) {
      prepares.remove(response.sent());
    }
  }

  /// Gives up the transaction after a shard has refused a prepare, but first waits up to 100 ms for
  /// the other prepares. A shard that refuses too then needs no log entry to release locks.
  private void withdrawAfter(TxnLogCommand refused) {
    withdrawal = new Withdrawal(refused, time.after(WITHDRAWAL_WITHIN), new ArrayList<>());
    wakeAt(withdrawal.end());
  }

  private void finish(Withdrawal due) {
    for (TxnCommandSender.Response response : due.others()) {
      if (response.reply() instanceof TxnReply.Decided) {
        onResponse(response); // An earlier call of this transaction has left its answer.
      } else {
        forgetIfRefused(response);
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

  private void act(List<TxnAction> actions) {
    for (TxnAction action : actions) {
      switch (action) {
        case TxnAction.Send(var command) -> sender.send(counted(command));
        case TxnAction.SendLater(var command) -> sender.sendLater(counted(command));
        case TxnAction.Run(var resolver) -> resolvers.run(resolver);
        case TxnAction.Report(var reported) -> outcome = reported;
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
