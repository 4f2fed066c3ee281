package io.ringhold.txn;

import static io.ringhold.txn.Examples.A;
import static io.ringhold.txn.Examples.ABORTED;
import static io.ringhold.txn.Examples.B;
import static io.ringhold.txn.Examples.attempt;
import static io.ringhold.txn.Examples.committedAt;
import static io.ringhold.txn.Examples.decided;
import static io.ringhold.txn.Examples.putting;
import static io.ringhold.txn.Examples.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CoordinatorTest {
  private static final Attempt FIRST = attempt(5);
  private static final Txn TXN = putting("x", B, A);
  private static final Command COMMIT = new Command.Commit(FIRST, TXN);
  private static final Command PREPARE_A = new Command.Prepare(FIRST, putting("x", A));
  private static final Command PREPARE_B = new Command.Prepare(FIRST, putting("x", B));
  private static final Command DECIDE = new Command.Decide(FIRST, committedAt(9), List.of(A, B));
  private static final Command ABORT = new Command.Abort(FIRST);

  private int shardOfB = 1;
  private final Coordinator coordinator =
      new Coordinator(key -> key.equals(B) ? shardOfB : 0, FIRST.txn(), FIRST.call(), TXN);

  @Test
  void oneShardTakesOneCommand() {
    shardOfB = 0;

    assertThat(coordinator.start()).containsExactly(send(COMMIT));
    assertThat(coordinator.on(COMMIT, decided(FIRST, committedAt(9))))
        .containsExactly(answered(committedAt(9)));
  }

  @Test
  void severalShardsCommitAtTheTimeOfTheLatestPrepare() {
    assertThat(coordinator.start()).containsExactly(send(PREPARE_A), send(PREPARE_B));
    assertThat(coordinator.on(PREPARE_B, new Reply.Voted(committedAt(9)))).isEmpty();
    assertThat(coordinator.on(PREPARE_A, new Reply.Voted(committedAt(4))))
        .containsExactly(send(DECIDE));

    assertThat(withResolvers(coordinator.on(DECIDE, decided(FIRST, committedAt(9), B))))
        .containsExactly(resolve(B, new Fate.Committed(9)), answered(committedAt(9)));
  }

  @Test
  void aFailedConditionYieldsToTheAnswerOfAnEarlierCall() {
    var failed = new Answer.Failed(B, 3);
    var decide = new Command.Decide(FIRST, failed, List.of(A, B));
    var earlier = new Attempt(FIRST.txn(), A, 77, 0);
    coordinator.start();

    assertThat(coordinator.on(PREPARE_B, new Reply.Voted(failed))).containsExactly(send(decide));
    assertThat(withResolvers(coordinator.on(decide, decided(earlier, committedAt(2)))))
        .containsExactly(resolve(A, ABORTED), resolve(B, ABORTED), answered(committedAt(2)));
  }

  @Test
  void itAbortsTheYoungerInItsWayAndAsksAgain() {
    var younger = new Holder(attempt(6), List.of(B));
    coordinator.start();

    assertThat(withResolvers(coordinator.on(PREPARE_B, new Reply.Blocked(List.of(younger)))))
        .containsExactly(
            send(new Command.Abort(younger.attempt())), new Action.SendLater(PREPARE_B));
  }

  @Test
  void afterAnAbortItTriesAgainAtTheSameAgeAndIgnoresOldVotes() {
    Attempt second = new Attempt(FIRST.txn(), A, FIRST.call(), 1);
    var prepareA = new Command.Prepare(second, putting("x", A));
    coordinator.start();

    assertThat(withResolvers(coordinator.on(PREPARE_A, new Reply.Aborted())))
        .containsExactly(
            resolve(A, ABORTED),
            resolve(B, ABORTED),
            send(prepareA),
            send(new Command.Prepare(second, putting("x", B))));
    assertThat(coordinator.on(PREPARE_B, new Reply.Voted(committedAt(1)))).isEmpty();
    assertThat(coordinator.on(prepareA, new Reply.Voted(committedAt(1)))).isEmpty();
  }

  @Test
  void afterASplitItPreparesOnlyIfTheOneShardCommitHasNotHappened() {
    shardOfB = 0;
    coordinator.start();
    shardOfB = 1;

    assertThat(coordinator.on(COMMIT, new Reply.Elsewhere())).containsExactly(send(ABORT));
    assertThat(coordinator.on(ABORT, new Reply.Aborted()))
        .first()
        .isEqualTo(send(new Command.Prepare(FIRST.next(), putting("x", A))));
  }

  @Test
  void beforeTheDecisionIsSentSilenceMeansNotApplied() {
    coordinator.start();

    assertThat(coordinator.expire()).containsExactly(send(ABORT));
    assertThat(coordinator.on(ABORT, new Reply.Silent()))
        .endsWith(new Action.Report(new Outcome.NotApplied(Reason.DEADLINE)));
  }

  @Test
  void afterThatSilenceMeansUnknownAndNoKeyIsFreed() {
    expireWhileDeciding();

    assertThat(withResolvers(coordinator.on(ABORT, new Reply.Silent())))
        .containsExactly(send(ABORT), new Action.Report(new Outcome.Unknown(Reason.DEADLINE)));
  }

  @Test
  void anAnchorThatHasForgottenDoesNotProveAnAbort() {
    expireWhileDeciding();

    assertThat(coordinator.on(ABORT, new Reply.Refused(Reason.FORGOTTEN)))
        .endsWith(new Action.Report(new Outcome.Unknown(Reason.FORGOTTEN)));
  }

  @Test
  void aRecordedAbortMeansNotApplied() {
    expireWhileDeciding();

    assertThat(coordinator.on(ABORT, new Reply.Aborted()))
        .endsWith(new Action.Report(new Outcome.NotApplied(Reason.DEADLINE)));
  }

  private void expireWhileDeciding() {
    coordinator.start();
    coordinator.on(PREPARE_A, new Reply.Voted(committedAt(9)));
    coordinator.on(PREPARE_B, new Reply.Voted(committedAt(9)));
    coordinator.expire();
  }

  /// With the first actions of each resolver in its place.
  private static List<Action> withResolvers(List<Action> actions) {
    return actions.stream()
        .flatMap(action ->
            action instanceof Action.Run run ? run.resolver().start().stream() : Stream.of(action))
        .toList();
  }

  private static Action resolve(Bytes key, Fate fate) {
    return send(new Command.Resolve(FIRST, List.of(key), fate));
  }

  private static Action answered(Answer answer) {
    return new Action.Report(new Outcome.Answered(answer));
  }
}
