package io.ringhold.txn;

import static io.ringhold.txn.Examples.A;
import static io.ringhold.txn.Examples.ABORTED;
import static io.ringhold.txn.Examples.B;
import static io.ringhold.txn.Examples.C;
import static io.ringhold.txn.Examples.DONE;
import static io.ringhold.txn.Examples.LIMITS;
import static io.ringhold.txn.Examples.attempt;
import static io.ringhold.txn.Examples.committedAt;
import static io.ringhold.txn.Examples.decided;
import static io.ringhold.txn.Examples.putting;
import static io.ringhold.txn.Examples.reading;
import static io.ringhold.txn.Examples.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The shard has the keys a and b. Another has c, though [Rows#owns] does not tell.
class ParticipantTest {
  private static final KeyRange AT_B = KeyRange.prefix(B);
  private static final Attempt OLD = attempt(1);
  private static final Attempt MIDDLE = attempt(2);
  private static final Attempt YOUNG = attempt(3);
  private static final Reply WAIT = new Reply.Blocked(List.of());
  private static final Reply FORGOTTEN = new Reply.Refused(Reason.FORGOTTEN);

  private final List<Change> changes = new ArrayList<>();
  private final MemoryRows rows = new MemoryRows(List.of(A, B, C), LIMITS.keepMs(), changes::add);
  private final Participant shard = new Participant(rows, Marks.NEW, LIMITS);

  @Test
  void manyChecksOfAKeyLookItUpOnceAndTheFirstThatFailsIsNamed() {
    commit(OLD, putting("old", A));
    List<Condition> checks =
        new ArrayList<>(Collections.nCopies(100, new Condition.IfVersion(A, 1)));
    checks.addAll(
        List.of(
            new Condition.IfAbsent(B), new Condition.IfVersion(B, 1), new Condition.IfAbsent(A)));
    rows.lookUps = 0;

    assertThat(shard.apply(new Command.Prepare(YOUNG, new Txn(checks, List.of(), List.of()))))
        .isEqualTo(new Reply.Voted(new Answer.Failed(B, 1, 0)));
    assertThat(rows.lookUps).isEqualTo(2);
  }

  @Test
  void oneShardCommitsInOneEntryAndReadsWhatWasBefore() {
    commit(OLD, putting("old", A));
    shard.advance(50, 0);
    var txn = new Txn(List.of(), List.of(A, B), putting("new", A, B).writes());

    assertThat(commit(YOUNG, txn))
        .isEqualTo(
            decided(
                YOUNG,
                new Answer.Committed(50, Map.of(A, new Value(Bytes.utf8("old"), 1, Value.NEVER))),
                Map.of(A, version(2), B, version(3))));
    assertThat(changes).extracting(Change::timeMs).containsExactly(0L, 50L, 50L);
    assertThat(shard.isAtRest()).isTrue();
  }

  @Test
  void conditionsAskForAVersionAValueOrNothing() {
    var value = new Value(Bytes.utf8("x"), 7, Value.NEVER);
    List<Condition> conditions =
        List.of(
            new Condition.IfVersion(A, 7),
            new Condition.IfValue(A, Bytes.utf8("x")),
            new Condition.IfVersion(A, 0),
            new Condition.IfValue(A, Bytes.EMPTY),
            new Condition.IfAbsent(A));

    assertThat(conditions.stream().map(one -> one.holds(value, rows)))
        .containsExactly(true, true, false, false, false);
    assertThat(conditions.stream().map(one -> one.holds(null, rows)))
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

    assertThat(first).isEqualTo(decided(OLD, new Answer.Failed(A, 0, 0)));
    assertThat(commit(OLD.next(), txn)).isEqualTo(first);
    assertThat(rows.value(B)).isNull();
  }

  @Test
  void aPrepareShowsNothingAndTheDecisionAppliesTheKeysOfItsShard() {
    shard.advance(10, 0);
    assertThat(prepare(OLD, putting("x", A, B))).isEqualTo(new Reply.Voted(committedAt(10)));
    assertThat(changes).isEmpty();

    assertThat(decide(OLD, 30))
        .isEqualTo(decided(OLD, committedAt(30), Map.of(A, version(1), B, version(2)), C));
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
      assertThat(resolve(OLD, B, new Fate.Committed(5)))
          .isEqualTo(new Reply.Done(Map.of(B, version(1))));
    }
    assertThat(changes).hasSize(1);
    assertThat(shard.writtenBy(OLD, B)).isEqualTo(version(1));
  }

  @Test
  void readersShareAKeyAndKeepWritersOut() {
    assertThat(prepare(OLD, reading(B))).isInstanceOf(Reply.Voted.class);
    assertThat(prepare(MIDDLE, reading(B))).isInstanceOf(Reply.Voted.class);

    assertThat(shard.beforeRead(AT_B, null)).isEmpty();
    assertThat(prepare(YOUNG, putting("x", B))).isEqualTo(WAIT);
    assertThat(admitsAWriteOfB(null)).isFalse();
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
    assertThat(admitsAWriteOfB(MIDDLE)).isFalse();
    resolve(OLD, B, ABORTED);

    assertThat(prepare(YOUNG, reading(B))).isEqualTo(WAIT);
    assertThat(admitsAWriteOfB(MIDDLE)).isTrue();
    assertThat(prepare(YOUNG, reading(B))).isInstanceOf(Reply.Voted.class);
  }

  @Test
  void belowLevel12AFirstTryOfAPlainWriteLeavesNothingAndOvertakesNoClaim() {
    shard.letClaimsStopAll(true);
    prepare(OLD, reading(B));
    assertThat(admitsAWriteOfB(null)).isFalse();
    assertThat(rows.own()).hasSize(1);
    assertThat(shard.admits(null, Set.of(A, B), Set.of(A))).isTrue();

    prepare(YOUNG, putting("x", B));
    resolve(OLD, B, ABORTED);
    assertThat(admitsAWriteOfB(null)).isFalse();
  }

  @Test
  void whatKeepsAnOlderPlainWriteWaitingIsOverdueAtOnce() {
    prepare(OLD, reading(B));
    prepare(YOUNG, reading(B));

    assertThat(admitsAWriteOfB(MIDDLE)).isFalse();
    assertThat(shard.overdue()).containsExactly(new Holder(YOUNG, List.of(B)));
  }

  @Test
  void aPlainWriteQueuesAgainAfterItWasTakenForAbandoned() {
    prepare(OLD, reading(B));
    admitsAWriteOfB(MIDDLE);
    resolve(MIDDLE, B, ABORTED);
    assertThat(admitsAWriteOfB(MIDDLE)).isFalse();
    resolve(OLD, B, ABORTED);

    assertThat(without().isTurnOf(MIDDLE, true)).isTrue();
    assertThat(admitsAWriteOfB(MIDDLE)).isTrue();
    assertThat(without().isAtRest()).isTrue();
  }

  @Test
  void itIsTheTurnOfTheOldestClaimOnceTheKeyIsFree() {
    prepare(OLD, putting("x", B));
    prepare(YOUNG, putting("x", B));
    prepare(MIDDLE, putting("x", B));
    List<Attempt> all = List.of(MIDDLE, YOUNG);
    assertThat(all.stream().filter(one -> shard.isTurnOf(one, true))).isEmpty();

    resolve(OLD, B, ABORTED);
    assertThat(all.stream().filter(one -> shard.isTurnOf(one, true))).containsExactly(MIDDLE);
  }

  @Test
  void aScanWaitsForTheWritersInItsRange() {
    prepare(OLD, putting("x", A));
    prepare(YOUNG, putting("x", B));

    assertThat(shard.beforeRead(KeyRange.all(), null)).containsExactlyInAnyOrder(OLD, YOUNG);
    assertThat(shard.beforeRead(new KeyRange(A, B), null)).containsExactly(OLD);
    assertThat(shard.beforeRead(new KeyRange(B, null), null)).containsExactly(YOUNG);
  }

  @Test
  void aShardIsCompleteUpToItsEarliestStagedWrite() {
    advance(10);
    prepare(OLD, reading(A));
    advance(20);
    prepare(YOUNG, putting("x", B));
    advance(30);
    assertThat(shard.completeAtMs()).isEqualTo(20);
    assertThat(without().completeAtMs()).isEqualTo(20);

    resolve(YOUNG, B, new Fate.Committed(25));
    assertThat(shard.completeAtMs()).isEqualTo(30);
  }

  @Test
  void nobodySeesAValueGoneBeforeItsReaderIsResolved() {
    putBUntil(50);
    prepare(MIDDLE, reading(B));
    advance(49);
    assertThat(shard.beforeRead(AT_B, null)).isEmpty();
    advance(50);

    assertThat(shard.beforeRead(AT_B, Set.of())).containsExactly(MIDDLE);
    assertThat(shard.admits(null, Set.of(A, B), Set.of(A))).isFalse();
    assertThat(commit(YOUNG, reading(B))).isEqualTo(WAIT);
    assertThat(prepare(OLD, reading(B)))
        .isEqualTo(new Reply.Blocked(List.of(new Holder(MIDDLE, List.of(B)))));

    resolve(MIDDLE, B, new Fate.Committed(0));
    assertThat(shard.beforeRead(AT_B, null)).isEmpty();
    assertThat(prepare(OLD, reading(B))).isEqualTo(new Reply.Voted(committedAt(50)));
    assertThat(shard.beforeRead(AT_B, null)).isEmpty();
  }

  @Test
  void theCommitTimeOfAnotherShardEndsNoValueAndForgetsNothing() {
    putBUntil(50);
    resolve(OLD, A, new Fate.Committed(1_000_000));

    assertThat(prepare(YOUNG, reading(B))).isInstanceOf(Reply.Voted.class);
    assertThat(shard.beforeRead(AT_B, null)).isEmpty();
  }

  @Test
  void aDeleteFindsTheValueThatItsPrepareFound() {
    putBUntil(50);
    prepare(OLD, new Txn(List.of(), List.of(B), List.of(new Write.Delete(B))));
    advance(50);

    assertThat(resolve(OLD, B, new Fate.Committed(0)))
        .isEqualTo(new Reply.Done(Map.of(B, new Written(2, true, Value.NEVER))));
  }

  @Test
  void anAttemptDoesNotVoteAgainOnceItsValueIsGone() {
    putBUntil(50);
    prepare(OLD, reading(B));
    advance(50);

    assertThat(prepare(OLD, reading(B))).isEqualTo(new Reply.Aborted());
    assertThat(shard.intents(AT_B)).as("the first vote may count").hasSize(1);
  }

  @Test
  void aFenceHoldsOnlyForALeaseWithItsToken() {
    commit(attempt(0), putting("x", B));
    var held = new Condition.IfHeld(B, 1);
    assertThat(prepare(OLD, checking(held))).isEqualTo(new Reply.Voted(new Answer.Failed(B, 0, 1)));
    rows.leases.add(B);

    assertThat(prepare(OLD, checking(new Condition.IfAbsent(A), held, new Condition.IfHeld(B, 2))))
        .isEqualTo(new Reply.Voted(new Answer.Failed(B, 1, 1)));
    assertThat(prepare(OLD, checking(held))).isEqualTo(new Reply.Voted(committedAt(0)));
    assertThat(admitsAWriteOfB(null)).isFalse();
  }

  @Test
  void aLeaseWithAttachedKeysCanBeReadButNotWritten() {
    rows.withAttachedKeys.add(B);

    assertThat(commit(OLD, putting("x", A, B)))
        .isEqualTo(decided(OLD, new Answer.Failed(B, Answer.Failed.ENDS_A_LEASE, 0)));
    assertThat(changes).isEmpty();
    assertThat(commit(YOUNG, reading(B))).isEqualTo(decided(YOUNG, committedAt(0)));
  }

  @Test
  void aLeaseThatIsDueGetsNoNewIntent() {
    prepare(OLD, reading(A));
    rows.due.addAll(List.of(A, B));

    assertThat(admitsAWriteOfB(null)).isFalse();
    assertThat(prepare(MIDDLE, reading(A))).isEqualTo(WAIT);
    assertThat(shard.isTurnOf(MIDDLE, true)).isFalse();
    assertThat(prepare(OLD, reading(A))).isInstanceOf(Reply.Voted.class);

    resolve(OLD, A, ABORTED);
    rows.due.clear();
    assertThat(shard.isTurnOf(MIDDLE, true)).isTrue();
  }

  /// In another shard, the younger may wait for the older.
  @Test
  void theOlderWoundsTheYoungerThatKeepsItsLeaseFromEnding() {
    prepare(YOUNG, reading(A));
    rows.due.addAll(List.of(A, B));
    var younger = new Holder(YOUNG, List.of(A));

    assertThat(prepare(OLD, reading(B))).isEqualTo(new Reply.Blocked(List.of(younger)));
    assertThat(shard.overdue()).containsExactly(younger);
  }

  @Test
  void aGetWaitsForTheWriterThatItMeetsAndForNoLaterOne() {
    prepare(OLD, putting("x", B));
    assertThat(shard.beforeRead(AT_B, null)).containsExactly(OLD);
    assertThat(shard.beforeRead(AT_B, Set.of(OLD))).containsExactly(OLD);

    resolve(OLD, B, new Fate.Committed(0));
    prepare(YOUNG, putting("y", B));
    assertThat(shard.beforeRead(AT_B, Set.of(OLD))).isEmpty();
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
    prepare(OLD, putting("x", A, B));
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
    Participant parent = without(B);
    Participant child = without(A);
    var resolve = new Command.Resolve(OLD, List.of(B), new Fate.Committed(7));

    assertThat(parent.apply(new Command.Decide(OLD, committedAt(7), List.of(A, B))))
        .isEqualTo(decided(OLD, committedAt(7), Map.of(A, version(1)), B));
    assertThat(parent.apply(resolve)).isEqualTo(new Reply.Elsewhere());
    assertThat(child.apply(resolve)).isEqualTo(new Reply.Done(Map.of(B, version(1))));
    assertThat(changes).extracting(change -> change.write().key()).containsExactly(A, B);
  }

  @Test
  void aDecisionThatASplitHasLeftBehindDoesNotCount() {
    commit(OLD, putting("x", A));
    Participant child = without(A);

    assertThat(child.apply(new Command.Prepare(OLD.next(), reading(B))))
        .isInstanceOf(Reply.Voted.class);
  }

  @Test
  void theClaimsOfAOneShardAttemptOutliveASplitUntilItIsResolved() {
    prepare(OLD, putting("x", A));
    assertThat(commit(YOUNG, putting("y", A, B))).isEqualTo(WAIT);
    Participant child = without(A);
    var next = new Command.Prepare(YOUNG.next(), putting("y", B));

    assertThat(child.apply(next)).isEqualTo(WAIT);
    assertThat(child.apply(new Command.Resolve(YOUNG, List.of(B), ABORTED))).isEqualTo(DONE);
    assertThat(child.apply(next)).isInstanceOf(Reply.Voted.class);
  }

  @Test
  void aRetryIsRefusedFromWhenItsAnswerMayBeGone() {
    Reply first = commit(OLD, putting("x", A));
    advance(LIMITS.keepMs());
    assertThat(commit(OLD.next(), putting("x", A))).isEqualTo(first);

    shard.advance(LIMITS.keepMs() + 1, 0);
    assertThat(rows.own()).hasSize(1);
    assertThat(commit(OLD.next(), putting("x", A))).isEqualTo(FORGOTTEN);
    advance(LIMITS.keepMs() + 1);
    assertThat(rows.own()).isEmpty();
    assertThat(commit(OLD.next(), putting("x", A))).isEqualTo(FORGOTTEN);
  }

  @Test
  void aDecisionIsForgottenOnlyWhenItIsSettled() {
    prepare(OLD, putting("x", A));
    Reply decided = decide(OLD, 0);
    advance(2 * LIMITS.keepMs());
    assertThat(abort(OLD)).isEqualTo(decided);
    assertThat(without().unsettled()).containsExactly(OLD);

    shard.apply(new Command.Settle(OLD));
    assertThat(abort(OLD)).isEqualTo(FORGOTTEN);
    assertThat(shard.isAtRest()).isTrue();
  }

  @Test
  void anIntentOfAnyAgeIsAppliedAndLeavesNoRowOnceItIsForgotten() {
    prepare(OLD, putting("x", B));
    advance(2 * LIMITS.keepMs());

    assertThat(resolve(OLD, B, new Fate.Committed(5)))
        .isEqualTo(new Reply.Done(Map.of(B, version(1))));
    assertThat(rows.own()).isEmpty();
    assertThat(prepare(OLD, putting("x", B))).isEqualTo(FORGOTTEN);
  }

  @Test
  void largeValuesAreAnsweredOnceAndNotRecorded() {
    commit(OLD, putting("x".repeat(10), A));
    var value = new Value(Bytes.utf8("x".repeat(10)), 1, Value.NEVER);

    assertThat(commit(YOUNG, reading(A)))
        .isEqualTo(decided(YOUNG, new Answer.Committed(0, Map.of(A, value))));
    assertThat(commit(YOUNG, reading(A))).isEqualTo(decided(YOUNG, new Answer.Committed(0, null)));
  }

  @Test
  void aLargeTransactionGetsIntoANearlyFullShardAndThenNobodyElse() {
    for (int issued = 10; issued < 14; issued++) {
      assertThat(prepare(attempt(issued), reading(A))).isInstanceOf(Reply.Voted.class);
    }
    Txn large = putting("x".repeat(1_000), B);

    assertThat(prepare(YOUNG, large)).isInstanceOf(Reply.Voted.class);
    assertThat(prepare(YOUNG, large)).isInstanceOf(Reply.Voted.class);
    assertThat(prepare(OLD, reading(A))).isEqualTo(new Reply.Refused(Reason.FULL));
    resolve(YOUNG, B, ABORTED);
    assertThat(prepare(OLD, reading(A))).isInstanceOf(Reply.Voted.class);
  }

  @Test
  void openDecisionsBeyondTheLimitAreRefused() {
    assertThat(decide(OLD, 0)).isInstanceOf(Reply.Decided.class);
    assertThat(decide(MIDDLE, 0)).isInstanceOf(Reply.Decided.class);
    assertThat(decide(YOUNG, 0)).isEqualTo(new Reply.Refused(Reason.FULL));

    shard.apply(new Command.Settle(OLD));
    assertThat(decide(YOUNG, 0)).isInstanceOf(Reply.Decided.class);
  }

  @Test
  void readsBeyondTheLimitAreRefused() {
    commit(OLD, putting("x".repeat(10), A, B));

    assertThat(commit(MIDDLE, reading(A, A))).isInstanceOf(Reply.Decided.class);
    assertThat(commit(YOUNG, reading(A, B))).isEqualTo(new Reply.Refused(Reason.TOO_LARGE));
  }

  @Test
  void whenTheIntentHasGoneAllPlainWritesGoOnButNoYoungerPrepare() {
    prepare(OLD, putting("x", B));
    assertThat(admitsAWriteOfB(MIDDLE)).isFalse();
    assertThat(admitsAWriteOfB(YOUNG)).isFalse();
    resolve(OLD, B, ABORTED);

    assertThat(shard.isTurnOf(YOUNG, false)).isTrue();
    assertThat(admitsAWriteOfB(null)).isTrue();
    assertThat(commit(attempt(4), putting("y", B))).isInstanceOf(Reply.Decided.class);
    assertThat(prepare(attempt(5), putting("y", B))).isEqualTo(WAIT);

    shard.letClaimsStopAll(true);
    assertThat(shard.isTurnOf(YOUNG, false)).isFalse();
    assertThat(admitsAWriteOfB(null)).isFalse();
  }

  @Test
  void anAttemptThatIsAbortedWhileItWaitsIsWoken() {
    prepare(OLD, putting("x", B));
    prepare(YOUNG, putting("x", B));
    assertThat(shard.isTurnOf(YOUNG, true)).isFalse();

    abort(YOUNG);
    assertThat(shard.isTurnOf(YOUNG, true)).isTrue();
  }

  @Test
  void aRangeWaitsForAKeyThatIsAboutToBeCreated() {
    Txn isEmpty = checking(new Condition.IfCount(A, C, 0));
    prepare(OLD, putting("x", B));
    assertThat(commit(YOUNG, isEmpty)).isEqualTo(WAIT);

    resolve(OLD, B, new Fate.Committed(0));
    assertThat(commit(YOUNG, isEmpty))
        .isEqualTo(Examples.decided(YOUNG, new Answer.Failed(A, 0, 0)));
  }

  @Test
  void editsThatWouldCopyTooMuchAreRefused() {
    commit(OLD, putting("x".repeat(11), A, B));
    List<Write> edits = List.of(new Write.SetTtl(A, 1), new Write.SetTtl(B, 1));

    assertThat(commit(YOUNG, new Txn(List.of(), List.of(), edits)))
        .isEqualTo(new Reply.Refused(Reason.TOO_LARGE));
  }

  /// Made anew from the rows and marks, as after a split or, without any key, a restart.
  private Participant without(Bytes... keys) {
    return new Participant(rows.copyWithout(List.of(keys)), shard.marks(), LIMITS);
  }

  private void advance(long nowMs) {
    shard.advance(nowMs, 0);
    rows.advance(nowMs);
  }

  private void putBUntil(long ms) {
    commit(attempt(0), new Txn(List.of(), List.of(), List.of(new Write.Put(B, Bytes.EMPTY, ms))));
  }

  private static Txn checking(Condition... conditions) {
    return new Txn(List.of(conditions), List.of(), List.of());
  }

  private boolean admitsAWriteOfB(@Nullable Attempt place) {
    return shard.admits(place, Set.of(B), Set.of(B));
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

  private Reply resolve(Attempt attempt, Bytes key, Fate fate) {
    return shard.apply(new Command.Resolve(attempt, List.of(key), fate));
  }
}
