package io.ringhold.verify.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Condition;
import io.ringhold.client.Move;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import io.ringhold.verify.nemesis.FaultLog.OutageSpan;
import io.ringhold.verify.nemesis.Outage;
import io.ringhold.verify.nemesis.PlacementRecorder;
import io.ringhold.verify.nemesis.PlacementRecorder.Placement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvailabilityCheckerTest {
  private static final long SECOND = 1_000_000_000;
  private static final Set<String> ABC = Set.of("a", "b", "c");
  private static final Set<String> BCD = Set.of("b", "c", "d");

  private final List<Operation> history = new ArrayList<>();
  private final List<OutageSpan> outages = new ArrayList<>();
  private final List<Placement> placements = new ArrayList<>();

  private void put(double begin, double end, Outcome outcome) {
    record(new Action.Put("k", "v" + history.size(), Condition.NONE), begin, end, outcome);
  }

  private void record(Action action, double begin, double end, Outcome outcome) {
    history.add(new Operation(1, action, (long) (begin * SECOND), (long) (end * SECOND), outcome));
  }

  private static Outcome ok() {
    return new Outcome.Ok(new Receipt(0, 1, 1), List.of(1L), List.of());
  }

  private static Outcome unavailable() {
    return new Outcome.Failed("NO_LEADER", Outcome.Failed.SAYS_NOTHING);
  }

  /// Answered at 0 and 20 s, and in between somebody asks for ever and gets nothing.
  private void answerNobodyForTwentySeconds() {
    put(0, 0, ok());
    for (int second = 0; second < 20; second++) {
      put(second, second + 0.9, unavailable());
    }
    put(20, 20, ok());
  }

  private void vote(Set<String> voters, double begin, double end) {
    placements.add(
        new Placement(Map.of(0, Set.of(voters)), (long) (begin * SECOND), (long) (end * SECOND)));
  }

  private void harm(Outage outage, double begin, double end) {
    outages.add(new OutageSpan(outage, (long) (begin * SECOND), (long) (end * SECOND)));
  }

  private static Outage down(String... nodes) {
    return new Outage(Set.of(nodes), Set.of());
  }

  private Duration longest() {
    var standstill =
        AvailabilityChecker.longestByShard(AvailabilityChecker.of(history, placements, outages))
            .get(0);
    return standstill == null ? Duration.ZERO : standstill.length();
  }

  @Test
  void aShardThatAnswersNobodyStandsStill() {
    vote(ABC, 0, 99);
    answerNobodyForTwentySeconds();
    assertThat(longest()).isEqualTo(Duration.ofSeconds(20));
  }

  @Test
  void aMinorityThatIsDownIsNoExcuse() {
    vote(ABC, 0, 99);
    answerNobodyForTwentySeconds();
    harm(down("a"), 1, 9);
    harm(down("b"), 9, 19);
    assertThat(longest()).isEqualTo(Duration.ofSeconds(20));
  }

  @Test
  void withoutAMajorityNothingIsExpected() {
    vote(ABC, 0, 99);
    answerNobodyForTwentySeconds();
    harm(down("a"), 3, 12);
    harm(down("b"), 7, 18);
    assertThat(longest()).isEqualTo(Duration.ofSeconds(8));
  }

  @Test
  void aMajorityHasToHearEachOther() {
    Outage bridge = new Outage(Set.of(), Set.of(Set.of("a", "c")));
    assertThat(QuorumIntervals.hasMajority(ABC, bridge)).isTrue();
    assertThat(QuorumIntervals.hasMajority(ABC, new Outage(Set.of("b"), bridge.apart()))).isFalse();
    assertThat(
            QuorumIntervals.hasMajority(
                ABC,
                new Outage(Set.of(), Set.of(Set.of("a", "b"), Set.of("b", "c"), Set.of("a", "c")))))
        .isFalse();
  }

  @Test
  void whileVotersChangeBothMajoritiesAreNeeded() {
    vote(ABC, 0, 10);
    vote(BCD, 5, 99);
    answerNobodyForTwentySeconds();
    // Of the first three this is one, of the others there are two.
    harm(down("a"), 0, 99);
    harm(down("d"), 0, 7);
    assertThat(longest()).isEqualTo(Duration.ofSeconds(20));
    harm(down("b"), 0, 7);
    assertThat(longest()).as("a and b are missing until 10 s").isEqualTo(Duration.ofSeconds(13));
  }

  @Test
  void whatNobodyAsksForDoesNotStandStill() {
    vote(ABC, 0, 99);
    put(0, 0, ok());
    put(1, 2, unavailable());
    put(30, 31, ok());
    assertThat(longest()).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void aClusterThatHasJustBeenFoundedHasAMomentForItsFirstAnswer() {
    vote(ABC, 0, 99);
    put(0, 25, unavailable());
    put(25, 25, ok());
    assertThat(longest()).isEqualTo(Duration.ZERO);
    history.clear();
    put(0, 45, unavailable());
    put(45, 45, ok());
    assertThat(longest()).isEqualTo(Duration.ofSeconds(15));
  }

  @Test
  void aShardThatOnlyReadsStandsStillToo() {
    vote(ABC, 0, 99);
    answerNobodyForTwentySeconds();
    for (int second = 0; second < 20; second++) {
      record(
          new Action.Get("k"),
          second,
          second + 0.5,
          new Outcome.Ok(new Receipt(0, 1, 1), List.of(), List.of()));
    }
    assertThat(longest()).isEqualTo(Duration.ofSeconds(20));
    assertThat(
            AvailabilityChecker.longestByShard(AvailabilityChecker.of(history, placements, outages))
                .values())
        .singleElement()
        .returns(true, AvailabilityChecker.Standstill::writes);
  }

  @Test
  void whatAnyReplicaMayAnswerSaysNothingAboutTheShard() {
    vote(ABC, 0, 99);
    record(new Action.Get("k"), 0, 0, new Outcome.Ok(new Receipt(0, 1, 1), List.of(), List.of()));
    record(new Action.Get("k"), 0, 20, unavailable());
    record(
        new Action.Get("k", ReadLevel.STALE),
        9,
        9,
        new Outcome.Ok(new Receipt(0, 1, 1), List.of(), List.of()));
    assertThat(longest()).isEqualTo(Duration.ofSeconds(20));
  }

  @Test
  void aBatchWithoutAnAnswerMayHaveWaitedForAnotherShard() {
    vote(ABC, 0, 99);
    put(0, 0, ok());
    record(
        new Action.Batch(List.of(new Action.Put("k", "v", Condition.NONE))), 0, 20, unavailable());
    assertThat(longest()).isEqualTo(Duration.ZERO);
  }

  @Test
  void anIncrementIsAnAnswerOnlyIfThisShardHasAcknowledgedIt() {
    vote(ABC, 0, 99);
    answerNobodyForTwentySeconds();
    var here = new Verb(Verb.Name.INCREMENT, Verb.SHARED, List.of("a"), 1);
    var elsewhere = new Verb(Verb.Name.INCREMENT, Verb.SHARED, List.of("aX"), 1);
    record(here, 4, 5, unavailable());
    record(elsewhere, 6, 7, elsewhere.answered(1, new Receipt(1, 1, 1), 1));
    assertThat(longest()).hasSeconds(20);
    record(here, 8, 9, here.answered(1, new Receipt(0, 1, 2), 2));
    assertThat(longest()).hasSeconds(11);
  }

  @ParameterizedTest
  @CsvSource({
    "INCREMENT, 20",
    "SET, 20",
    "KEEP_TTL, 20",
    "SET_TTL, 20",
    "DELETE_MANY, 0",
    "DELETE_RANGE, 0"
  })
  void aFailedVerbHasAskedTheShardOfItsOnlyKey(Verb.Name name, int seconds) {
    vote(ABC, 0, 99);
    record(new Verb(Verb.Name.SET, Verb.SHARED, List.of("a"), 1), 0, 0, ok());
    var verb = new Verb(name, Verb.SHARED, List.of("a"), 1);
    record(verb, 0, 10, unavailable());
    record(verb, 10, 20, new Outcome.Unknown("TIMEOUT"));
    assertThat(longest()).hasSeconds(seconds);
  }

  @Test
  void aConditionThatDoesNotHoldIsAnAnswer() {
    vote(ABC, 0, 99);
    answerNobodyForTwentySeconds();
    put(8, 9, new Outcome.Failed("CONDITION_FAILED", 7));
    assertThat(longest()).isEqualTo(Duration.ofSeconds(11));
  }

  @ParameterizedTest
  @CsvSource({"COPYING, 20", "SWAPPING, 1"})
  void twoOfFourAreNoMajorityWhileBothReplicasOfAMoveMayVote(Move.Phase phase, int seconds) {
    var move = new Move(1, 0, "a", "d", phase, "", "", 0, 0, 0, 0);
    var state = States.state(1, States.members(), List.copyOf(ABC), List.of(move));
    placements.addAll(
        PlacementRecorder.of(List.of(new PlacementRecorder.StateSample(state, 0, 0))));
    answerNobodyForTwentySeconds();
    harm(down("a", "d"), 1, 19);
    assertThat(longest()).hasSeconds(seconds);
  }
}
