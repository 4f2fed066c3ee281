package io.ringhold.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.raft.reads.ReadBatch;
import io.ringhold.server.routing.DispatchContext;
import io.ringhold.server.shard.Outcome.Replied;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.ShardTransactions;
import io.ringhold.txn.Coordinator;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnAnswer;
import io.ringhold.txn.TxnFailureReason;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnLogCommand;
import io.ringhold.txn.TxnOutcome;
import io.ringhold.txn.TxnReply;
import io.ringhold.txn.TxnWrite;
import io.ringhold.txn.Value;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a caller is told when commands are refused or lost.
class CoordinatorDriverTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private final Failure silence = Errors.indeterminate("lost");

  private final List<String> sent = new CopyOnWriteArrayList<>();

  private final SimulatedTime time = new SimulatedTime();
  private boolean hasGone;
  private Coordinator.Plan plan = Coordinator.Plan.PREPARE_ALL;

  private static Failure refusal(Refusal.Reason reason) {
    return Errors.refused(Refusal.of(reason, "no"));
  }

  /// Each key is a shard.
  private CoordinatorDriver.Ended call(
      Function<TxnLogCommand, Object> shards, boolean endsHere, Bytes... keys)
      throws InterruptedException {
    TxnCommandSender.Transport transport =
        (command, _) -> {
          sent.add(command.getClass().getSimpleName());
          Object answer = shards.apply(command);
          if (answer instanceof Failure why) {
            return CompletableFuture.failedFuture(why);
          }
          return CompletableFuture.completedFuture(
              new Replied(new Receipt(0, 1, 1), (TxnReply) answer));
        };
    var txn =
        new Txn(List.of(), List.of(), Stream.of(keys).<TxnWrite>map(TxnWrite.Delete::new).toList());
    var coordinator =
        new Coordinator(
            key -> key.at(0), ShardTransactions.LIMITS, new TxnId(1, A, 1), 1, txn, plan);
    var trip =
        new DispatchContext(
            time.after(Duration.ofSeconds(60)), endsHere, () -> hasGone, new ReadBatch(), null);
    return time.run(
        new CoordinatorDriver(
                coordinator, new ResolverRunner(transport, time), transport, time, trip, _ -> false)
            .start());
  }

  @Test
  void whatWasOnlyRefusedIsNotApplied() throws InterruptedException {
    assertThat(call(_ -> refusal(Refusal.Reason.NO_LEADER), false, A).outcome())
        .isEqualTo(new TxnOutcome.NotApplied(TxnFailureReason.DEADLINE));
  }

  @Test
  void nothingIsSentForACallerThatHasGone() {
    hasGone = true;
    assertThatExceptionOfType(Failure.class).isThrownBy(() -> call(_ -> silence, false, A, B));
    assertThat(sent).isEmpty();
  }

  @Test
  void oneLostCommitLeavesItUnknown() throws InterruptedException {
    Function<TxnLogCommand, Object> shard =
        _ -> sent.size() == 1 ? silence : refusal(Refusal.Reason.OVERLOADED);
    assertThat(call(shard, true, A).outcome())
        .isEqualTo(new TxnOutcome.Unknown(TxnFailureReason.DEADLINE));
  }

  @Test
  void lostPreparesLeaveNoDoubtButALostDecisionDoes() throws InterruptedException {
    assertThat(call(_ -> silence, false, A, B).outcome()).isInstanceOf(TxnOutcome.NotApplied.class);

    var vote = new TxnReply.Voted(new TxnAnswer.Committed(1, Map.of()));
    assertThat(
            call(one -> one instanceof TxnLogCommand.Prepare ? vote : silence, false, A, B)
                .outcome())
        .isInstanceOf(TxnOutcome.Unknown.class);
  }

  /// After 5 seconds a call gives up and aborts. After 60 it cannot even send the abort.
  @ParameterizedTest
  @CsvSource({"5, true", "5, false", "60, true", "60, false"})
  void aLostDecisionLeavesItUnknownWheneverTheDeadlinePasses(int seconds, boolean refusesTheRest)
      throws InterruptedException {
    var vote = new TxnReply.Voted(new TxnAnswer.Committed(1, Map.of()));
    Function<TxnLogCommand, Object> shards =
        command -> {
          if (command instanceof TxnLogCommand.Prepare) {
            return vote;
          }
          time.pass(Duration.ofSeconds(2));
          boolean isFirstDecision =
              command instanceof TxnLogCommand.Decide && Collections.frequency(sent, "Decide") == 1;
          return refusesTheRest && !isFirstDecision ? refusal(Refusal.Reason.NO_LEADER) : silence;
        };
    var unknown = new TxnOutcome.Unknown(TxnFailureReason.DEADLINE);
    var notApplied = new TxnOutcome.NotApplied(TxnFailureReason.DEADLINE);
    Set<TxnOutcome> seen = new HashSet<>();

    // A call notices time only when it reads the clock, so the readings are all moments there are.
    for (int reading = 1; !time.isJumpAhead(); reading++) {
      sent.clear();
      time.jumpAt(reading, Duration.ofSeconds(seconds));
      TxnOutcome outcome = call(shards, false, A, B).outcome();
      assertThat(outcome)
          .as("late at reading %d, having sent %s", reading, sent)
          .isEqualTo(sent.contains("Decide") ? unknown : notApplied);
      seen.add(outcome);
    }
    assertThat(seen).containsExactlyInAnyOrder(unknown, notApplied);
  }

  @Test
  void withoutMemoryForWhatWasReadNothingIsDecided() throws InterruptedException {
    var vote =
        new TxnReply.Voted(new TxnAnswer.Committed(1, Map.of(A, new Value(B, 1, Value.NEVER))));
    CoordinatorDriver.Ended ended =
        call(
            command ->
                switch (command) {
                  case TxnLogCommand.Prepare _ -> vote;
                  case TxnLogCommand.Abort _ -> new TxnReply.Aborted();
                  default -> new TxnReply.Done(Map.of());
                },
            false,
            A,
            B);
    assertThat(ended.outcome()).isInstanceOf(TxnOutcome.NotApplied.class);
    assertThat(ended.trouble()).hasMessageContaining("no memory");
    assertThat(sent).doesNotContain("Decide");
  }

  @Test
  void anOverloadedShardGetsNoFurtherCommand() {
    Failure overloaded = refusal(Refusal.Reason.OVERLOADED);
    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> call(_ -> overloaded, false, A))
        .isSameAs(overloaded);
    assertThat(sent).containsExactly("Commit");
  }

  @Test
  void aClientThatFindsLeadersItselfHearsOfABetterOne() {
    Failure notLeader = refusal(Refusal.Reason.NOT_LEADER);
    assertThatExceptionOfType(Failure.class)
        .isThrownBy(() -> call(_ -> notLeader, true, A))
        .isSameAs(notLeader);
  }

  @Test
  void aLostCommitOfTheAnchorLeavesItUnknown() throws InterruptedException {
    plan = Coordinator.Plan.ANCHOR_LAST;
    var vote = new TxnReply.Voted(new TxnAnswer.Committed(1, Map.of()));
    assertThat(
            call(one -> one instanceof TxnLogCommand.Prepare ? vote : silence, false, A, B)
                .outcome())
        .isInstanceOf(TxnOutcome.Unknown.class);
    assertThat(sent).contains("PrepareAndDecide").doesNotContain("Resolve");
  }

  @ParameterizedTest
  @CsvSource({"DISK_FULL", "OVERLOADED", "NO_LEADER"})
  void anAnchorThatRefusesIsNotNeededToFreeTheOtherShards(Refusal.Reason reason)
      throws InterruptedException {
    plan = Coordinator.Plan.ANCHOR_LAST;
    Failure refused = refusal(reason);
    Function<TxnLogCommand, Object> shards =
        command ->
            switch (command) {
              case TxnLogCommand.Prepare _ ->
                  new TxnReply.Voted(new TxnAnswer.Committed(1, Map.of()));
              case TxnLogCommand.Resolve _ -> new TxnReply.Done(Map.of());
              default -> refused;
            };

    CoordinatorDriver.Ended ended = call(shards, false, A, B);

    assertThat(ended.outcome()).isInstanceOf(TxnOutcome.NotApplied.class);
    assertThat(ended.trouble()).isSameAs(refused);
    assertThat(sent).containsOnlyOnce("Resolve").doesNotContain("Abort");
  }
}
