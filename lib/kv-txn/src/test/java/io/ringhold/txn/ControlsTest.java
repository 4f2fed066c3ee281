package io.ringhold.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.txn.Oracle.Finding;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each protection is removed in turn, and the simulation must find what it protects against.
@Tag("slow")
class ControlsTest {
  @Test
  void aPrepareThatChecksNoConditionIsCaught() {
    assertCaught(Flaw.CONDITIONS_NOT_CHECKED, Finding.NOT_SERIALIZABLE);
  }

  @Test
  void readsThatAreNotKeptValidUntilTheCommitAreCaught() {
    assertCaught(Flaw.READ_KEYS_NOT_LOCKED, Finding.NOT_SERIALIZABLE);
  }

  @Test
  void aConditionThatFailsBehindAnIntentIsCaught() {
    assertNotSerializableAcrossManyShards(Flaw.CONDITION_FAILS_BEHIND_AN_INTENT);
  }

  @Test
  void aOneShardCommitThatIgnoresIntentsIsCaught() {
    assertCaught(Flaw.ONE_SHARD_COMMIT_IGNORES_INTENTS, Finding.NOT_SERIALIZABLE);
  }

  @Test
  void anAnchorThatIgnoresIntentsIsCaught() {
    assertCaught(Flaw.ANCHOR_IGNORES_INTENTS, Finding.NOT_SERIALIZABLE);
  }

  @Test
  void anEarlyCheckThatIgnoresIntentsIsCaught() {
    assertNotSerializableAcrossManyShards(Flaw.EARLY_CHECK_IGNORES_INTENTS, 51);
  }

  @Test
  void aPhantomInARangeThatIsNotCheckedIsCaught() {
    assertCaught(Flaw.RANGE_NOT_CHECKED, Finding.NOT_SERIALIZABLE);
  }

  @Test
  void aPhantomThatIsStillAnIntentIsCaught() {
    assertNotSerializableAcrossManyShards(Flaw.RANGE_IGNORES_INTENTS, 306);
  }

  @Test
  void aGetThatIgnoresIntentsIsCaught() {
    assertNotSerializableAcrossManyShards(Flaw.GET_IGNORES_INTENTS);
  }

  @Test
  void aPutThatIgnoresIntentsIsCaught() {
    assertCaught(Flaw.PUT_IGNORES_INTENTS, Finding.NOT_SERIALIZABLE);
  }

  @Test
  void aValueThatExpiresUnderAReaderIsCaught() {
    assertNotSerializableAcrossManyShards(Flaw.READERS_IGNORE_EXPIRY, 15);
  }

  @Test
  void aStagedEditThatLosesTheExpiryIsCaught() {
    assertNotSerializableAcrossManyShards(Flaw.STAGED_EDIT_LOSES_THE_EXPIRY);
  }

  @Test
  void aShardThatCallsItselfCompleteDespiteItsIntentsIsCaught() {
    assertCaught(Flaw.COMPLETE_DESPITE_INTENTS, Finding.WRITTEN_INTO_THE_PAST);
  }

  @Test
  void versionsThatWereNotWrittenAreCaught() {
    assertCaught(Flaw.VERSIONS_GUESSED, Finding.UNTRUE_VERSIONS);
  }

  @Test
  void aDecisionThatIsNotRecordedIsCaught() {
    assertCaught(Flaw.DECISION_NOT_RECORDED, Finding.APPLIED_IN_PART);
  }

  @Test
  void anAbortThatIsNotRecordedIsCaught() {
    assertCaught(Flaw.ABORT_NOT_RECORDED, Finding.APPLIED_IN_PART);
  }

  @Test
  void aFailedConditionThatIsNotRecordedIsCaught() {
    assertCaught(Flaw.FAILURE_NOT_RECORDED, Finding.TWO_ANSWERS);
  }

  @Test
  void anAnswerThatIsNotKeptIsCaught() {
    assertCaught(Flaw.ANSWER_NOT_KEPT, Finding.APPLIED_TWICE);
  }

  @Test
  void aPrepareAfterItsEndIsCaught() {
    assertCaught(Flaw.PREPARED_AGAIN_AFTER_ITS_END, Finding.APPLIED_TWICE);
  }

  @Test
  void callsThatShareTheirAttemptsAreCaught() {
    assertCaught(Flaw.CALLS_SHARE_THEIR_ATTEMPTS, Finding.APPLIED_IN_PART);
  }

  @Test
  void preparingAnAttemptThatMayHaveCommittedInOneShardIsCaught() {
    assertCaught(Flaw.SAME_ATTEMPT_AFTER_A_SPLIT, Finding.LEFT_OVER);
  }

  @Test
  void servingWhatIsForgottenIsCaught() {
    assertCaught(Flaw.FORGOTTEN_AND_NOT_REFUSED, Finding.APPLIED_TWICE);
  }

  @Test
  void forgettingAnOpenDecisionIsCaught() {
    assertCaught(Flaw.OPEN_DECISION_FORGOTTEN, Finding.APPLIED_IN_PART);
  }

  @Test
  void silenceThatIsTakenForAnAbortIsCaught() {
    assertCaught(Flaw.SILENCE_TAKEN_FOR_AN_ABORT, Finding.UNTRUE_OUTCOME);
  }

  @Test
  void shardsThatCommitAtTheirOwnTimeAreCaught() {
    assertCaught(Flaw.EACH_SHARD_ITS_OWN_TIME, Finding.CUT_TEARS_A_TRANSACTION);
  }

  @Test
  void aCommitTimeFromTheAnchorAloneIsCaught() {
    assertCaught(Flaw.TIME_OF_THE_ANCHOR_ALONE, Finding.COMMITTED_BEFORE_A_PREPARE);
  }

  @Test
  void aTimeThatIsNotRaisedAtReadKeysIsCaught() {
    assertCaught(Flaw.TIME_NOT_RAISED_AT_READ_KEYS, Finding.CUT_LACKS_A_DEPENDENCY);
  }

  @Test
  void aSplitThatLeavesRowsBehindIsCaught() {
    assertCaught(Flaw.SPLIT_LEAVES_ROWS_BEHIND, Finding.APPLIED_IN_PART);
  }

  @Test
  void aShardThatServesKeysThatItGaveAwayIsCaught() {
    assertCaught(Flaw.SPLIT_SHARD_KEEPS_ALL_KEYS, Finding.APPLIED_TWICE);
  }

  @Test
  void aShardThatIsNeverFullIsCaught() {
    assertCaught(Flaw.NEVER_FULL, Finding.OVER_THE_LIMIT);
  }

  @Test
  void aLeaderThatDoesNotLookForAbandonedIntentsIsCaught() {
    assertCaught(Flaw.NOBODY_LOOKS_FOR_THE_ABANDONED, Finding.LEFT_OVER);
  }

  @Test
  void waitingForTheYoungerIsCaughtInADeadlock() {
    assertCaught(seed -> History.inACrowd(seed, Flaw.YOUNGER_NOT_WOUNDED), Finding.STUCK);
  }

  @Test
  void waitingWithoutAClaimIsCaughtStarving() {
    assertCaught(seed -> History.inACrowd(seed, Flaw.NO_CLAIMS), Finding.STARVED);
  }

  /// These show only between two shards' steps of one transaction, and so seldom with few shards.
  private static void assertNotSerializableAcrossManyShards(Flaw flaw) {
    assertNotSerializableAcrossManyShards(flaw, 0);
  }

  /// @param firstSeed is known to show a rare flaw, and only saves the search
  private static void assertNotSerializableAcrossManyShards(Flaw flaw, long firstSeed) {
    assertCaught(
        seed -> History.amongFleetingValues(firstSeed + seed, flaw), Finding.NOT_SERIALIZABLE);
  }

  private static void assertCaught(Flaw flaw, Finding expected) {
    assertCaught(seed -> History.withFaults(seed, flaw, new Tally()), expected);
  }

  private static void assertCaught(LongConsumer history, Finding expected) {
    assertThat(LongStream.range(0, 3_000).anyMatch(seed -> finds(history, seed, expected)))
        .as("a history with %s", expected)
        .isTrue();
  }

  private static boolean finds(LongConsumer history, long seed, Finding expected) {
    try {
      history.accept(seed);
      return false;
    } catch (Oracle.Violation violation) {
      return violation.finding == expected;
    }
  }
}
