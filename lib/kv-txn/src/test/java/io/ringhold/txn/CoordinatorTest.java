package io.ringhold.txn;

import static io.ringhold.txn.Examples.A;
import static io.ringhold.txn.Examples.ABORTED;
import static io.ringhold.txn.Examples.B;
import static io.ringhold.txn.Examples.DONE;
import static io.ringhold.txn.Examples.LIMITS;
import static io.ringhold.txn.Examples.attempt;
import static io.ringhold.txn.Examples.committedAt;
import static io.ringhold.txn.Examples.decided;
import static io.ringhold.txn.Examples.putting;
import static io.ringhold.txn.Examples.reading;
import static io.ringhold.txn.Examples.send;
import static io.ringhold.txn.Examples.version;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.txn.Coordinator.Plan;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CoordinatorTest {
  private static final Attempt FIRST = attempt(5);
  private static final Txn TXN = putting("x", B, A);
  private static final TxnLogCommand COMMIT = new TxnLogCommand.Commit(FIRST, TXN);
  private static final TxnLogCommand PREPARE_A = new TxnLogCommand.Prepare(FIRST, putting("x", A));
  private static final TxnLogCommand PREPARE_B = new TxnLogCommand.Prepare(FIRST, putting("x", B));
  private static final TxnLogCommand DECIDE =
      new TxnLogCommand.Decide(FIRST, committedAt(9), List.of(A, B));
  private static final TxnLogCommand ABORT = new TxnLogCommand.Abort(FIRST);
  private static final TxnLogCommand RESOLVE_B =
      new TxnLogCommand.Resolve(FIRST, List.of(B), new IntentResolution.Committed(9));
  private static final Attempt EARLIER = new Attempt(FIRST.txn(), A, 77, 0);
  private static final Map<Bytes, TxnWriteResult> AT_A = Map.of(A, version(1));
  private static final Map<Bytes, TxnWriteResult> AT_B = Map.of(B, version(2));
  private static final Map<Bytes, TxnWriteResult> AT_BOTH = Map.of(A, version(1), B, version(2));
  private static final TxnAction LOST =
      new TxnAction.Report(new TxnOutcome.Unknown(TxnFailureReason.ANSWER_LOST));

  private int shardOfB = 1;
  private final Coordinator coordinator = coordinator(TXN);

  @Test
  void oneShardTakesOneCommand() {
    shardOfB = 0;

    assertThat(coordinator.start()).containsExactly(send(COMMIT));
    assertThat(coordinator.on(COMMIT, decided(FIRST, committedAt(9), AT_BOTH)))
        .containsExactly(answered(committedAt(9)));
  }

  @Test
  void severalShardsCommitAtTheTimeOfTheLatestPrepare() {
    assertThat(coordinator.start()).containsExactly(send(PREPARE_A), send(PREPARE_B));
    assertThat(coordinator.on(PREPARE_B, new TxnReply.Voted(committedAt(9)))).isEmpty();
    assertThat(coordinator.on(PREPARE_A, new TxnReply.Voted(committedAt(4))))
        .containsExactly(send(DECIDE));
  }

  @Test
  void itReportsWhenAllShardsHaveToldTheirVersions() {
    prepareBoth();

    assertThat(coordinator.on(DECIDE, decided(FIRST, committedAt(9), AT_A, B)))
        .containsExactly(send(RESOLVE_B));
    assertThat(coordinator.on(RESOLVE_B, new TxnReply.Silent()))
        .containsExactly(new TxnAction.SendLater(RESOLVE_B));
    assertThat(coordinator.on(RESOLVE_B, new TxnReply.Done(AT_B)))
        .containsExactly(send(new TxnLogCommand.Settle(FIRST)), answered(committedAt(9)));
  }

  @Test
  void atItsDeadlineItLeavesTheResolvesToAResolver() {
    prepareBoth();
    coordinator.on(DECIDE, decided(FIRST, committedAt(9), AT_A, B));

    assertThat(withResolvers(coordinator.expire()))
        .containsExactly(
            send(ABORT), new TxnAction.Report(new TxnOutcome.Unknown(TxnFailureReason.DEADLINE)));
    assertThat(coordinator.on(RESOLVE_B, new TxnReply.Done(AT_B))).isEmpty();
  }

  @Test
  void aRetryAsksForTheVersionsThatASettledDecisionLacks() {
    assertThat(coordinator.on(retryUpToTheResolve(), new TxnReply.Done(AT_B)))
        .endsWith(answered(committedAt(2)));
  }

  @Test
  void ifAShardHasForgottenThemTheAnswerIsLost() {
    assertThat(coordinator.on(retryUpToTheResolve(), DONE)).endsWith(LOST);
  }

  @Test
  void largeValuesAreReportedButNotRecorded() {
    var large = new TxnAnswer.Committed(9, Map.of(B, value(10)));
    var recorded = new TxnAnswer.Committed(9, null);
    var decide = new TxnLogCommand.Decide(FIRST, recorded, List.of(A, B));
    Coordinator reader = coordinator(reading(A, B));
    reader.start();
    reader.on(new TxnLogCommand.Prepare(FIRST, reading(A)), new TxnReply.Voted(committedAt(9)));

    assertThat(reader.on(new TxnLogCommand.Prepare(FIRST, reading(B)), new TxnReply.Voted(large)))
        .containsExactly(send(decide));
    assertThat(reader.on(decide, decided(FIRST, recorded, B)))
        .endsWith(new TxnAction.Report(new TxnOutcome.Answered(large, Map.of())));
  }

  @Test
  void aRetryThatFindsNoValuesRecordedSaysThatTheAnswerIsLost() {
    coordinator.start();

    assertThat(
            coordinator.on(PREPARE_A, decided(EARLIER, new TxnAnswer.Committed(9, null), AT_BOTH)))
        .endsWith(LOST);
  }

  @Test
  void readsThatAreTooLargeOnlyTogetherAreNotApplied() {
    coordinator.start();
    coordinator.on(PREPARE_A, new TxnReply.Voted(new TxnAnswer.Committed(9, Map.of(A, value(10)))));
    var second = new TxnReply.Voted(new TxnAnswer.Committed(9, Map.of(B, value(10))));

    assertThat(coordinator.on(PREPARE_B, second)).containsExactly(send(ABORT));
    assertThat(coordinator.on(ABORT, new TxnReply.Aborted()))
        .endsWith(new TxnAction.Report(new TxnOutcome.NotApplied(TxnFailureReason.TOO_LARGE)));
  }

  @Test
  void aFailedConditionYieldsToTheAnswerOfAnEarlierCall() {
    var failed = new TxnAnswer.Failed(B, 0, 3);
    var decide = new TxnLogCommand.Decide(FIRST, failed, List.of(A, B));
    coordinator.start();

    assertThat(coordinator.on(PREPARE_B, new TxnReply.Voted(failed))).containsExactly(send(decide));
    assertThat(withResolvers(coordinator.on(decide, decided(EARLIER, committedAt(2), AT_BOTH))))
        .containsExactly(resolve(A, ABORTED), resolve(B, ABORTED), answered(committedAt(2)));
  }

  @Test
  void itAbortsTheYoungerInItsWayAndAsksAgain() {
    var younger = new LockHolder(attempt(6), List.of(B));
    coordinator.start();

    assertThat(withResolvers(coordinator.on(PREPARE_B, new TxnReply.Blocked(List.of(younger)))))
        .containsExactly(
            send(new TxnLogCommand.Abort(younger.attempt())), new TxnAction.SendLater(PREPARE_B));
  }

  @Test
  void afterAnAbortItTriesAgainAtTheSameAgeAndIgnoresOldVotes() {
    Attempt second = new Attempt(FIRST.txn(), A, FIRST.call(), 1);
    var prepareA = new TxnLogCommand.Prepare(second, putting("x", A));
    coordinator.start();

    assertThat(withResolvers(coordinator.on(PREPARE_A, new TxnReply.Aborted())))
        .containsExactly(
            resolve(A, ABORTED),
            resolve(B, ABORTED),
            send(prepareA),
            send(new TxnLogCommand.Prepare(second, putting("x", B))));
    assertThat(coordinator.on(PREPARE_B, new TxnReply.Voted(committedAt(1)))).isEmpty();
    assertThat(coordinator.on(prepareA, new TxnReply.Voted(committedAt(1)))).isEmpty();
  }

  @Test
  void afterASplitItPreparesOnlyIfTheOneShardCommitHasNotHappened() {
    shardOfB = 0;
    coordinator.start();
    shardOfB = 1;

    assertThat(coordinator.on(COMMIT, new TxnReply.Elsewhere())).containsExactly(send(ABORT));
    // Without the resolves, its next attempt would wait for its own claims.
    assertThat(withResolvers(coordinator.on(ABORT, new TxnReply.Aborted())))
        .containsExactly(
            resolve(A, ABORTED),
            resolve(B, ABORTED),
            send(new TxnLogCommand.Prepare(FIRST.next(), putting("x", A))),
            send(new TxnLogCommand.Prepare(FIRST.next(), putting("x", B))));
  }

  @Test
  void beforeTheDecisionIsSentSilenceMeansNotApplied() {
    coordinator.start();

    assertThat(coordinator.expire()).containsExactly(send(ABORT));
    assertThat(coordinator.on(ABORT, new TxnReply.Silent()))
        .endsWith(new TxnAction.Report(new TxnOutcome.NotApplied(TxnFailureReason.DEADLINE)));
  }

  @Test
  void afterThatSilenceMeansUnknownAndNoKeyIsFreed() {
    expireWhileDeciding();

    assertThat(withResolvers(coordinator.on(ABORT, new TxnReply.Silent())))
        .containsExactly(
            send(ABORT), new TxnAction.Report(new TxnOutcome.Unknown(TxnFailureReason.DEADLINE)));
  }

  @Test
  void anAnchorThatHasForgottenDoesNotProveAnAbort() {
    expireWhileDeciding();

    assertThat(coordinator.on(ABORT, new TxnReply.Refused(TxnFailureReason.FORGOTTEN)))
        .endsWith(new TxnAction.Report(new TxnOutcome.Unknown(TxnFailureReason.FORGOTTEN)));
  }

  @Test
  void aRecordedAbortMeansNotApplied() {
    expireWhileDeciding();

    assertThat(coordinator.on(ABORT, new TxnReply.Aborted()))
        .endsWith(new TxnAction.Report(new TxnOutcome.NotApplied(TxnFailureReason.DEADLINE)));
  }

  @Test
  void theAnchorsShardCommitsLastInOneCommand() {
    var last =
        new TxnLogCommand.PrepareAndDecide(FIRST, putting("x", A), committedAt(4), 0, List.of(B));
    Coordinator cheap = coordinator(TXN, Plan.ANCHOR_LAST);

    assertThat(cheap.start()).containsExactly(send(PREPARE_B));
    assertThat(cheap.on(PREPARE_B, new TxnReply.Voted(committedAt(4)))).containsExactly(send(last));
    assertThat(cheap.on(last, decided(FIRST, committedAt(9), AT_A, B)))
        .containsExactly(send(RESOLVE_B));
    assertThat(cheap.on(RESOLVE_B, new TxnReply.Done(AT_B))).endsWith(answered(committedAt(9)));
  }

  @Test
  void aCheckThatIsAlreadyFalseLocksNothing() {
    List<TxnCondition> absent = List.of(new TxnCondition.IfAbsent(A));
    var check = new TxnLogCommand.Check(FIRST, absent);
    var failed = new TxnAnswer.Failed(A, 0, 7);
    Coordinator wary = coordinator(new Txn(absent, List.of(), TXN.writes()), Plan.CHECK_FIRST);

    assertThat(wary.start()).containsExactly(send(check));
    assertThat(wary.on(check, decided(FIRST, failed)))
        .containsExactly(new TxnAction.Report(new TxnOutcome.Answered(failed, Map.of())));
  }

  /// A released build may have decided such a transaction under its shortest key.
  @Test
  void aCounterIsTheAnchorOnlyAmongOtherWrites() {
    var count = new TxnWrite.Increment(B, 1, 0);
    assertThat(new Txn(List.of(new TxnCondition.IfHeld(A, 1)), List.of(), List.of(count)).anchor())
        .isEqualTo(A);
    assertThat(new Txn(List.of(), List.of(), List.of(new TxnWrite.Delete(A), count)).anchor())
        .isEqualTo(B);
  }

  private Coordinator coordinator(Txn txn) {
    return coordinator(txn, Plan.PREPARE_ALL);
  }

  private Coordinator coordinator(Txn txn, Plan plan) {
    return new Coordinator(
        key -> key.equals(B) ? shardOfB : 0, LIMITS, FIRST.txn(), FIRST.call(), txn, plan);
  }

  private TxnLogCommand retryUpToTheResolve() {
    var resolve = new TxnLogCommand.Resolve(EARLIER, List.of(B), new IntentResolution.Committed(2));
    coordinator.start();
    assertThat(coordinator.on(PREPARE_A, decided(EARLIER, committedAt(2), AT_A)))
        .endsWith(send(resolve));
    return resolve;
  }

  private static Value value(int bytes) {
    return new Value(Bytes.wrap(new byte[bytes]), 1, Value.NEVER);
  }

  private void expireWhileDeciding() {
    prepareBoth();
    coordinator.expire();
  }

  private void prepareBoth() {
    coordinator.start();
    coordinator.on(PREPARE_A, new TxnReply.Voted(committedAt(9)));
    coordinator.on(PREPARE_B, new TxnReply.Voted(committedAt(9)));
  }

  /// With the first actions of each resolver in its place.
  private static List<TxnAction> withResolvers(List<TxnAction> actions) {
    return actions.stream()
        .flatMap(action ->
            action instanceof TxnAction.Run run
                ? run.resolver().start().stream()
                : Stream.of(action))
        .toList();
  }

  private static TxnAction resolve(Bytes key, IntentResolution resolution) {
    return send(new TxnLogCommand.Resolve(FIRST, List.of(key), resolution));
  }

  private static TxnAction answered(TxnAnswer answer) {
    return new TxnAction.Report(new TxnOutcome.Answered(answer, AT_BOTH));
  }

  /// Each row repeats it, so a long one would turn a small request into megabytes.
  @Test
  void theAnchorIsTheShortestKey() {
    var txn = Examples.reading(Bytes.utf8("a".repeat(4_000)), Examples.B, Examples.C);
    var limits = new TxnLimits(1, 1, 1, 1, 1, 1);
    assertThat(
            new Coordinator(_ -> 0, limits, Examples.issuedAt(1), 1, txn, Plan.ANCHOR_LAST).start())
        .containsExactly(
            new TxnAction.Send(
                new TxnLogCommand.Commit(
                    new Attempt(Examples.issuedAt(1), Examples.B, 1, 0), txn)));
  }
}
