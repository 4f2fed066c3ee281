package io.ringhold.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Errors;
import io.ringhold.server.failure.Failure;
import io.ringhold.server.routing.Trip;
import io.ringhold.server.shard.Outcome.Replied;
import io.ringhold.server.shard.Receipt;
import io.ringhold.server.shard.Refusal;
import io.ringhold.server.shard.Transactions;
import io.ringhold.server.time.Time;
import io.ringhold.txn.Answer;
import io.ringhold.txn.Command;
import io.ringhold.txn.Coordinator;
import io.ringhold.txn.Outcome;
import io.ringhold.txn.Reason;
import io.ringhold.txn.Reply;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.Value;
import io.ringhold.txn.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What a caller is told when commands are refused or lost.
class CallTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private final Failure silence = Errors.indeterminate("lost");

  private final List<String> sent = new CopyOnWriteArrayList<>();

  /// Passes only while somebody pauses.
  private final Time time =
      new Time() {
        private final AtomicLong nanos = new AtomicLong();

        @Override
        public long nanos() {
          return nanos.get();
        }

        @Override
        public void pass(Duration pause) {
          nanos.addAndGet(pause.toNanos());
        }
      };

  private static Failure refusal(Refusal.Reason reason) {
    return Errors.refused(Refusal.of(reason, "no"));
  }

  /// Each key is a shard.
  private Call.Ended call(Function<Command, Object> shards, boolean endsHere, Bytes... keys)
      throws InterruptedException {
    Steps.Way way =
        (command, _) -> {
          sent.add(command.getClass().getSimpleName());
          Object answer = shards.apply(command);
          if (answer instanceof Failure why) {
            throw why;
          }
          return new Replied(new Receipt(0, 1, 1), (Reply) answer);
        };
    var txn = new Txn(List.of(), List.of(), Stream.of(keys).<Write>map(Write.Delete::new).toList());
    var coordinator =
        new Coordinator(key -> key.at(0), Transactions.LIMITS, new TxnId(1, A, 1), 1, txn);
    var trip = new Trip(time.after(Duration.ofSeconds(60)), endsHere);
    return new Call(coordinator, new Resolvers(way, time), way, time, trip).run(_ -> false);
  }

  @Test
  void whatWasOnlyRefusedIsNotApplied() throws InterruptedException {
    assertThat(call(_ -> refusal(Refusal.Reason.NO_LEADER), false, A).outcome())
        .isEqualTo(new Outcome.NotApplied(Reason.DEADLINE));
  }

  @Test
  void oneLostCommitLeavesItUnknown() throws InterruptedException {
    Function<Command, Object> shard =
        _ -> sent.size() == 1 ? silence : refusal(Refusal.Reason.OVERLOADED);
    assertThat(call(shard, true, A).outcome()).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
  }

  @Test
  void lostPreparesLeaveNoDoubtButALostDecisionDoes() throws InterruptedException {
    assertThat(call(_ -> silence, false, A, B).outcome()).isInstanceOf(Outcome.NotApplied.class);

    var vote = new Reply.Voted(new Answer.Committed(1, Map.of()));
    assertThat(call(one -> one instanceof Command.Prepare ? vote : silence, false, A, B).outcome())
        .isInstanceOf(Outcome.Unknown.class);
  }

  @Test
  void withoutMemoryForWhatWasReadNothingIsDecided() throws InterruptedException {
    var vote = new Reply.Voted(new Answer.Committed(1, Map.of(A, new Value(B, 1, Value.NEVER))));
    Call.Ended ended =
        call(
            command ->
                switch (command) {
                  case Command.Prepare _ -> vote;
                  case Command.Abort _ -> new Reply.Aborted();
                  default -> new Reply.Done(Map.of());
                },
            false,
            A,
            B);
    assertThat(ended.outcome()).isInstanceOf(Outcome.NotApplied.class);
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
}
