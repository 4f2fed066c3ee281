package io.ringhold.verify.report;

import static io.ringhold.verify.nemesis.ProcessEvent.Condition.COMMITTING;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.CONNECTING;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.ELECTING;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.FIRST_COMMIT;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.FOLLOWING;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.ISOLATED;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.OVERLOADED;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.QUEUEING;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.REPLAYING;
import static io.ringhold.verify.nemesis.ProcessEvent.Condition.SERVING;
import static io.ringhold.verify.report.PlantedRun.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.nemesis.FaultLog.OutageSpan;
import io.ringhold.verify.nemesis.Outage;
import io.ringhold.verify.nemesis.PlacementRecorder.Placement;
import io.ringhold.verify.nemesis.ProcessEvent;
import io.ringhold.verify.nemesis.ProcessEvent.Changed;
import io.ringhold.verify.nemesis.ProcessEvent.Condition;
import io.ringhold.verify.nemesis.ProcessEvent.Stalled;
import io.ringhold.verify.nemesis.ProcessEvent.Started;
import io.ringhold.verify.nemesis.ProcessStallRecorder;
import io.ringhold.verify.report.AvailabilityChecker.Standstill;
import io.ringhold.verify.report.Pause.Part;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Node a leads shard 0 at first. Each pause lasts from 1,000 to 6,000 ms.
class PauseBreakdownTest {
  private final List<ProcessEvent> events = new ArrayList<>();
  private final List<OutageSpan> outages = new ArrayList<>();
  private final List<Operation> operations = new ArrayList<>();
  private Set<Set<String>> voters = Set.of(Set.of("a", "b", "c"));
  private long splitOffAtMs;

  @BeforeEach
  void aLeads() {
    logs(0, "a", 1, SERVING);
    logs(0, "b", 1, FOLLOWING);
    logs(0, "c", 1, FOLLOWING);
  }

  private void logs(long millis, String node, long term, Condition condition) {
    events.add(new Changed(node, millis * MILLI, 0, term, condition));
  }

  private void from(long millis, Outage outage) {
    outages.add(new OutageSpan(outage, millis * MILLI, Long.MAX_VALUE));
  }

  private static Outage down(String node) {
    return new Outage(Set.of(node), Set.of());
  }

  private void fails(long millis, String reason) {
    var outcome = new Outcome.Failed(reason, Outcome.Failed.SAYS_NOTHING);
    operations.add(new Operation(1, new Action.Get("k"), 0, millis * MILLI, outcome));
  }

  private List<Part> parts(boolean writes) {
    var placement = new Placement(Map.of(0, voters), Long.MIN_VALUE, Long.MAX_VALUE);
    var withoutTheShard = new Placement(Map.of(), Long.MIN_VALUE, splitOffAtMs * MILLI);
    List<Part> parts =
        new PauseBreakdown(List.of(withoutTheShard, placement), outages, events)
            .parts(new Standstill(0, writes, 1_000 * MILLI, 6_000 * MILLI), operations);
    assertThat(new Pause(0, writes, Duration.ZERO, parts).length()).hasMillis(5_000);
    return parts;
  }

  private static List<String> words(List<Part> parts) {
    return parts.stream()
        .map(part -> part.cause().word() + " " + part.nodes() + " " + part.length().toMillis())
        .toList();
  }

  @Test
  void aFailoverHasItsStepsInOrder() {
    from(1_000, down("a"));
    logs(2_000, "b", 1, ELECTING);
    logs(2_100, "c", 1, ELECTING);
    logs(3_000, "b", 2, CONNECTING);
    logs(3_500, "b", 2, FIRST_COMMIT);
    logs(3_500, "c", 2, FOLLOWING);
    logs(4_000, "b", 2, REPLAYING);
    logs(5_000, "b", 2, OVERLOADED);
    logs(5_800, "b", 2, SERVING);
    assertThat(words(parts(true)))
        .containsExactly(
            "failure detection [a] 1100",
            "election [b, c] 900",
            "connection [b] 500",
            "first commit [b] 500",
            "replay [b] 1000",
            "admission [b] 800",
            "unexplained [b] 200");
  }

  @Test
  void aLeaderThatIsCutOffIsNotBelieved() {
    from(1_000, new Outage(Set.of(), Set.of(Set.of("a", "b"), Set.of("a", "c"))));
    logs(1_200, "a", 1, COMMITTING);
    logs(2_000, "b", 1, ELECTING);
    logs(2_000, "c", 1, ELECTING);
    assertThat(words(parts(true)))
        .containsExactly("failure detection [a] 1000", "election [b, c] 4000");
  }

  @Test
  void aLeaderThatStillLogsDuringItsFaultSaysWhatItWaitsFor() {
    from(500, down("a"));
    logs(2_000, "a", 1, COMMITTING);
    assertThat(words(parts(true))).containsExactly("failure detection [a] 1000", "commit [a] 4000");
  }

  @Test
  void aRestartedVoterThatTheMajorityNeedsMustOpenItsReplicaAndConnect() {
    from(0, down("a"));
    events.add(new Started("b", 900 * MILLI));
    logs(900, "c", 1, ELECTING);
    logs(3_000, "b", 1, ISOLATED);
    logs(4_000, "b", 1, ELECTING);
    assertThat(words(parts(true)))
        .containsExactly("start [b] 2000", "connection [b] 1000", "election [b, c] 2000");
  }

  @Test
  void aReplicaThatTheMajorityMayNotNeedIsNotBlamed() {
    voters = Set.of(Set.of("a", "b", "c"), Set.of("a", "b", "d"));
    from(0, down("a"));
    events.add(new Started("d", 0));
    logs(900, "b", 1, ELECTING);
    logs(900, "c", 1, ELECTING);
    assertThat(words(parts(true))).containsExactly("election [b, c] 5000");
  }

  @Test
  void aStallCountsIfItIsOfTheLeaderOrOfTheClients() {
    events.add(new Stalled("a", 500 * MILLI, 2_000 * MILLI));
    events.add(new Stalled("b", 2_000 * MILLI, 4_000 * MILLI));
    events.add(new Stalled(ProcessStallRecorder.PROCESS, 4_000 * MILLI, 7_000 * MILLI));
    assertThat(words(parts(true)))
        .containsExactly(
            "process stall [a] 1000", "unexplained [a] 2000", "process stall [kv verify] 2000");
  }

  @Test
  void theErrorsOfTheClientsExplainWhatTheLeaderDoesNotIfMostAgree() {
    logs(2_000, "a", 1, COMMITTING);
    logs(3_000, "a", 1, SERVING);
    fails(1_100, "OVERLOADED");
    fails(1_200, "OVERLOADED");
    fails(1_300, "TIMEOUT");
    fails(4_000, "OVERLOADED");
    fails(5_000, "TIMEOUT");
    assertThat(words(parts(true)))
        .containsExactly("admission [a] 1000", "commit [a] 1000", "unexplained [a] 3000");
  }

  @Test
  void aNewShardWithAReadyLeaderWaitsForTheClusterDocument() {
    splitOffAtMs = 4_000;
    logs(500, "a", 1, FIRST_COMMIT);
    logs(2_000, "a", 1, SERVING);
    assertThat(words(parts(true)))
        .containsExactly("first commit [a] 1000", "split [a] 2000", "unexplained [a] 2000");
  }

  @Test
  void followersMustNoticeThatTheReplicaOfTheirLeaderHasClosed() {
    logs(500, "a", 0, Condition.CLOSED);
    logs(2_000, "b", 1, ELECTING);
    assertThat(words(parts(true)))
        .containsExactly("failure detection [a] 1000", "election [b] 4000");
  }

  @Test
  void whatHoldsUpWritesDoesNotExplainReads() {
    logs(500, "a", 1, QUEUEING);
    assertThat(words(parts(true))).containsExactly("write queue [a] 5000");
    assertThat(words(parts(false))).containsExactly("unexplained [a] 5000");
  }

  @Test
  void withoutLogsOfItsShardNothingIsExplained() {
    events.clear();
    events.add(new Changed("a", 0, 1, 1, REPLAYING));
    assertThat(words(parts(true))).containsExactly("unexplained [] 5000");
  }

  @Test
  void theTextAddsUpThePartsOfEachCause() {
    logs(1_000, "a", 1, COMMITTING);
    logs(2_000, "a", 1, QUEUEING);
    logs(2_500, "a", 1, COMMITTING);
    assertThat(new Pause(0, true, Duration.ofSeconds(1), parts(true)).inWords())
        .isEqualTo(
            "shard 0 answered no write for 5.00 s, from 1.00 s after the beginning:"
                + " commit (a) 4.50 s, write queue (a) 0.50 s");
  }
}
