package io.ringhold.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.shard.Outcome.Replied;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardTransactions;
import io.ringhold.txn.Coordinator;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnOutcome;
import io.ringhold.txn.TxnReply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A shard that has refused a prepare for lack of room is sent nothing more. Each key is a shard.
class RefusedPreparesTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");

  private final List<TxnLogCommand> cleanUp = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @EnumSource(names = {"DISK_FULL", "OVERLOADED"})
  void ifAllRefuseNothingIsWritten(Refusal.Reason reason) throws InterruptedException {
    Failure full = Errors.refused(Refusal.of(reason, "no room"));
    CoordinatorDriver.Ended ended = call(full, full);

    assertThat(ended.outcome()).isInstanceOf(TxnOutcome.NotApplied.class);
    assertThat(ended.trouble()).isSameAs(full);
    assertThat(cleanUp).isEmpty();
  }

  @Test
  void aPrepareThatMayHaveArrivedIsCleanedUp() throws InterruptedException {
    CoordinatorDriver.Ended ended =
        call(
            Errors.refused(Refusal.of(Refusal.Reason.DISK_FULL, "no room")),
            Errors.indeterminate("lost"));

    assertThat(ended.outcome()).isInstanceOf(TxnOutcome.NotApplied.class);
    assertThat(cleanUp)
        .hasOnlyElementsOfType(TxnLogCommand.Resolve.class)
        .flatMap(TxnLogCommand::target)
        .containsExactly(B);
  }

  @Test
  @Timeout(60)
  void aSilentShardDoesNotHoldUpTheCleanUp() throws InterruptedException {
    TxnCommandSender.Transport prepares =
        (command, _) -> {
          if (command.target().contains(B)) {
            return new CompletableFuture<>();
          }
          throw Errors.refused(Refusal.of(Refusal.Reason.OVERLOADED, "no room"));
        };
    assertThat(call(prepares).outcome()).isInstanceOf(TxnOutcome.NotApplied.class);
    assertThat(cleanUp).flatMap(TxnLogCommand::target).containsExactly(B);
  }

  private CoordinatorDriver.Ended call(Failure atA, Failure atB) throws InterruptedException {
    return call((command, _) -> {
      throw command.target().contains(A) ? atA : atB;
    });
  }

  private CoordinatorDriver.Ended call(TxnCommandSender.Transport prepares)
      throws InterruptedException {
    TxnCommandSender.Transport transport =
        (command, deadline) -> {
          if (command instanceof TxnLogCommand.Prepare) {
            return prepares.send(command, deadline);
          }
          cleanUp.add(command);
          return CompletableFuture.completedFuture(
              new Replied(
                  new Receipt(0, 1, 1),
                  command instanceof TxnLogCommand.Abort
                      ? new TxnReply.Aborted()
                      : new TxnReply.Done(Map.of())));
        };
    var txn = new Txn(List.of(), List.of(A, B), List.of());
    var coordinator =
        new Coordinator(
            key -> key.at(0),
            ShardTransactions.LIMITS,
            new TxnId(1, A, 1),
            1,
            txn,
            Coordinator.Plan.PREPARE_ALL);
    var time = new SimulatedTime();
    var trip = new DispatchContext(time.after(Duration.ofMinutes(1)), false);
    return time.run(
        new CoordinatorDriver(
                coordinator, new ResolverRunner(transport, time), transport, time, trip, _ -> true)
            .start());
  }
}
