package io.ringhold.txn;

import static io.ringhold.txn.Examples.A;
import static io.ringhold.txn.Examples.ABORTED;
import static io.ringhold.txn.Examples.B;
import static io.ringhold.txn.Examples.C;
import static io.ringhold.txn.Examples.attempt;
import static io.ringhold.txn.Examples.committedAt;
import static io.ringhold.txn.Examples.decided;
import static io.ringhold.txn.Examples.issuedAt;
import static io.ringhold.txn.Examples.putting;
import static io.ringhold.txn.Examples.reading;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringhold.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The shard has the keys a and b, and another has c.
class ParticipantTest {
  private static final Limits LIMITS = new Limits(100, 20, 600, 1_000);
  private static final Attempt OLD = attempt(1);
  private static final Attempt MIDDLE = attempt(2);
  private static final Attempt YOUNG = attempt(3);
  private static final Reply WAIT = new Reply.Blocked(List.of());

  private final List<Change> changes = new ArrayList<>();
  private final MemoryRows rows = new MemoryRows(List.of(A, B), changes::add);
  private final Participant shard = new Participant(rows, Marks.NEW, LIMITS);

  @Test
  void oneShardCommitsInOneEntryAndReadsWhatWasBefore() {
    commit(OLD, putting("old", A));
    shard.advance(50, 0);
    var txn = new Txn(List.of(), List.of(A, B), putting("new", A, B).writes());

    assertThat(commit(YOUNG, txn))
        .isEqualTo(
            decided(YOUNG, new Answer.Committed(50, Map.of(A, new Value(Bytes.utf8("old"), 1)))));
    assertThat(changes).extracting(Change::timeMs).containsExactly(0L, 50L, 50L);
    assertThat(shard.isAtRest()).isTrue();
  }

  @Test
  void conditionsAskForAVersionAValueOrNothing() {
    var value = new Value(Bytes.utf8("x"), 7);
    List<Condition> conditions =
        List.of(
            new Condition.IfVersion(A, 7),
            new Condition.IfValue(A, Bytes.utf8("x")),
            new Condition.IfVersion(A, 0),
            new Condition.IfValue(A, Bytes.EMPTY),
            new Condition.IfAbsent(A));

    assertThat(conditions.stream().map(one -> one.holds(value)))
        .containsExactly(true, true, false, false, false);
    assertThat(conditions.stream().map(one -> one.holds(null)))
        .containsExactly(false, false, false, false, true);
  }

  @Test
  void aTransactionHasAKeyAndWritesNoneTwice() {
    assertThatIllegalArgumentException().isThrownBy(Examples::reading);
    assertThatIllegalArgumentException().isThrownBy(() -> putting("x", A, A));
  }

  @Test
  void aRetryGetsTheFirstAnswerEvenIfItsConditionHoldsByNow() {
    var txn = new Txn(List.of(new Condition.IfVersion(A, 1)), List.of(), putting("x", B).writes());
    Reply first = commit(OLD, txn);
    commit(YOUNG, putting("y", A));

    assertThat(first).isEqualTo(decided(OLD, new Answer.Failed(A, 0)));
    assertThat(commit(OLD.next(), txn)).isEqualTo(first);
    assertThat(rows.value(B)).isNull();
  }

  @Test
  void aPrepareShowsNothingAndTheDecisionAppliesTheKeysOfItsShard() {
    shard.advance(10, 0);
    assertThat(prepare(OLD, putting("x", A, B))).isEqualTo(new Reply.Voted(committedAt(10)));
    assertThat(changes).isEmpty();

    assertThat(decide(OLD, 30)).isEqualTo(decided(OLD, committedAt(30), C));
    assertThat(changes).extracting(Change::timeMs).containsExactly(30L, 30L);
  }

  @Test
  void whicheverOfDecisionAndAbortComesFirstHolds() {
    prepare(OLD, putting("x", A));
    assertThat(abort(OLD)).isEqualTo(new Reply.Aborted());
    assertThat(decide(OLD, 0)).isEqualTo(new Reply.Aborted());

    prepare(YOUNG, putting("y", A));
    Reply decided = decide(YOUNG, 0);
    assertThat(abort(YOUNG)).isEqualTo(decided);
    assertThat(changes).extracting(Change::txn).containsExactly(YOUNG.txn());
  }

  @Test
  void aPrepareAfterItsAbortIsRefusedAndTheNextAttemptIsNot() {
    resolve(OLD, B, ABORTED);

    assertThat(prepare(OLD, putting("x", B))).isEqualTo(new Reply.Aborted());
    assertThat(prepare(OLD.next(), putting("x", B))).isInstanceOf(Reply.Voted.class);
  }

  @Test
  void aPrepareAndAResolveThatComeAgainWriteNothingAgain() {
    for (int copy = 0; copy < 2; copy++) {
      prepare(OLD, putting("x", B));
      resolve(OLD, B, new Fate.Committed(5));
    }
    assertThat(changes).hasSize(1);
  }

  @Test
  void readersShareAKeyAndKeepWritersOut() {
    assertThat(prepare(OLD, reading(B))).isInstanceOf(Reply.Voted.class);
    assertThat(prepare(MIDDLE, reading(B))).isInstanceOf(Reply.Voted.class);

    assertThat(shard.beforeGet(B, null)).isEmpty();
    assertThat(prepare(YOUNG, putting("x", B))).isEqualTo(WAIT);
    assertThat(shard.beforeWrite(issuedAt(4), List.of(B))).isPresent();
  }

  @Test
  void aConditionDoesNotFailBehindAnIntent() {
    prepare(OLD, putting("x", B));
    var txn = new Txn(List.of(new Condition.IfValue(B, Bytes.utf8("x"))), List.of(), List.of());

    assertThat(prepare(YOUNG, txn)).isEqualTo(WAIT);
  }

  @Test
  void theOlderWoundsTheYoungerAndNoNewcomerOvertakesIt() {
    prepare(YOUNG, putting("x", B));
    assertThat(prepare(OLD, putting("x", B)))
        .isEqualTo(new Reply.Blocked(List.of(new Holder(YOUNG, List.of(B)))));
    resolve(YOUNG, B, ABORTED);

    assertThat(prepare(MIDDLE, putting("x", B))).isEqualTo(WAIT);
    assertThat(prepare(OLD, putting("x", B))).isInstanceOf(Reply.Voted.class);
  }

  @Test
  void aPlainWriteHasItsPlaceInTheQueue() {
    prepare(OLD, reading(B));
    assertThat(shard.beforeWrite(MIDDLE.txn(), List.of(B))).isPresent();
    resolve(OLD, B, ABORTED);

    assertThat(prepare(YOUNG, reading(B))).isEqualTo(WAIT);
    assertThat(shard.beforeWrite(MIDDLE.txn(), List.of(B))).isEmpty();
    assertThat(prepare(YOUNG, reading(B))).isInstanceOf(Reply.Voted.class);
  }

  @Test
  void aGetWaitsForTheWriterThatItMeetsAndForNoLaterOne() {
    prepare(OLD, putting("x", B));
    assertThat(shard.beforeGet(B, null)).contains(OLD);
    assertThat(shard.beforeGet(B, OLD)).contains(OLD);

    resolve(OLD, B, new Fate.Committed(0));
    prepare(YOUNG, putting("y", B));
    assertThat(shard.beforeGet(B, OLD)).isEmpty();
  }

  @Test
  void whatFollowsACommitHasNoEarlierTimeEvenIfThatOnlyRead() {
    prepare(OLD, reading(B));
    resolve(OLD, B, new Fate.Committed(900));
    shard.advance(20, 0);

    assertThat(prepare(YOUNG, putting("x", B))).isEqualTo(new Reply.Voted(committedAt(900)));
  }

  @Test
  void intentsAndOpenDecisionsBecomeOverdueByElapsedTimeAlone() {
    prepare(OLD, putting("x", A));
    decide(OLD, 0);
    prepare(YOUNG, putting("y", B));

    shard.advance(1_000_000, 99);
    assertThat(shard.overdue()).isEmpty();
    shard.advance(0, 1);
    assertThat(shard.overdue())
        .containsExactly(new Holder(YOUNG, List.of(B)), new Holder(OLD, List.of(C)));
  }

  @Test
  void aSplitDividesTheIntentsWithTheKeys() {
    prepare(OLD, putting("x", A, B));
    var parent = new Participant(rows.copyFor(List.of(A)), shard.marks(), LIMITS);
    var child = new Participant(rows.copyFor(List.of(B)), shard.marks(), LIMITS);
    var resolve = new Command.Resolve(OLD, List.of(B), new Fate.Committed(7));

    assertThat(parent.apply(new Command.Decide(OLD, committedAt(7), List.of(A, B))))
        .isEqualTo(decided(OLD, committedAt(7), B));
    assertThat(parent.apply(resolve)).isEqualTo(new Reply.Elsewhere());
    assertThat(child.apply(resolve)).isEqualTo(new Reply.Done());
    assertThat(changes).extracting(change -> change.write().key()).containsExactly(A, B);
  }

  @Test
  void aDecisionThatASplitHasLeftBehindDoesNotCount() {
    commit(OLD, putting("x", A));
    var child = new Participant(rows.copyFor(List.of(B)), shard.marks(), LIMITS);

    assertThat(child.apply(new Command.Prepare(OLD.next(), reading(B))))
        .isInstanceOf(Reply.Voted.class);
  }

  @Test
  void aRetryOfWhatIsForgottenIsRefused() {
    commit(OLD, putting("x", A));
    fillTheArchive();

    assertThat(commit(OLD.next(), putting("x", A))).isEqualTo(new Reply.Refused(Reason.FORGOTTEN));
    assertThat(rows.own().stream().mapToLong(Row::bytes).sum())
        .isLessThanOrEqualTo(LIMITS.finishedBytes());
  }

  @Test
  void aDecisionIsForgottenOnlyWhenItIsSettled() {
    prepare(OLD, putting("x", A));
    Reply decided = decide(OLD, 0);
    fillTheArchive();
    assertThat(abort(OLD)).isEqualTo(decided);

    shard.apply(new Command.Settle(OLD));
    assertThat(abort(OLD)).isEqualTo(new Reply.Refused(Reason.FORGOTTEN));
    assertThat(shard.isAtRest()).isTrue();
  }

  @Test
  void intentsBeyondTheLimitAreRefusedAllTogether() {
    assertThat(prepare(OLD, putting("x".repeat(200), A, B)))
        .isEqualTo(new Reply.Refused(Reason.FULL));
    assertThat(shard.isAtRest()).isTrue();
  }

  @Test
  void openDecisionsBeyondTheLimitAreRefused() {
    for (int issued = 1; issued <= 4; issued++) {
      assertThat(decide(attempt(issued), 0)).isInstanceOf(Reply.Decided.class);
    }
    assertThat(decide(attempt(50), 0)).isEqualTo(new Reply.Refused(Reason.FULL));
  }

  @Test
  void readsBeyondTheLimitAreRefused() {
    commit(OLD, putting("x".repeat(10), A, B));

    assertThat(commit(MIDDLE, reading(A, A))).isInstanceOf(Reply.Decided.class);
    assertThat(commit(YOUNG, reading(A, B))).isEqualTo(new Reply.Refused(Reason.TOO_LARGE));
  }

  private void fillTheArchive() {
    for (int issued = 10; issued < 20; issued++) {
      commit(attempt(issued), reading(B));
    }
  }

  private Reply commit(Attempt attempt, Txn txn) {
    return shard.apply(new Command.Commit(attempt, txn));
  }

  private Reply prepare(Attempt attempt, Txn part) {
    return shard.apply(new Command.Prepare(attempt, part));
  }

  private Reply decide(Attempt attempt, long timeMs) {
    return shard.apply(new Command.Decide(attempt, committedAt(timeMs), List.of(A, B, C)));
  }

  private Reply abort(Attempt attempt) {
    return shard.apply(new Command.Abort(attempt));
  }

  private void resolve(Attempt attempt, Bytes key, Fate fate) {
    shard.apply(new Command.Resolve(attempt, List.of(key), fate));
  }
}
