package io.ringhold.verify.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Condition;
import io.ringhold.client.ReadLevel;
import io.ringhold.client.Receipt;
import io.ringhold.verify.ReplicaComparison;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.history.Verb;
import io.ringhold.verify.nemesis.FaultKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CoverageGapsTest {
  private static final Outcome.Ok OK =
      new Outcome.Ok(new Receipt(2, 1, 1_000_000), List.of(1_000_000L), List.of());

  private final PlantedRun run = new PlantedRun();

  private void add(Action action, Outcome outcome) {
    long after = run.history.getLast().endNanos() + 1;
    run.history.add(new Operation(2, action, after, after, outcome));
  }

  @Test
  void aVerdictNamesFaultsLevelsAndPromisesThatTheRunLeftOut() {
    run.asked = List.of("kill");
    run.faults = List.of(PlantedRun.fault("kill", "leader", 500, 700));
    RunSummary summary = run.summary();
    assertThat(summary.verdict()).isEqualTo(Verdict.OK);
    assertThat(summary.notLookedAt())
        .element(0)
        .asString()
        .startsWith("faults of the kinds power, pause, partition")
        .doesNotContain("kill");
    assertThat(summary.notLookedAt())
        .contains(
            "the loss of unsynced bytes when a server is killed",
            "reads of level session, bounded_ms, stale",
            "time to live");
    assertThat(SummaryJson.json(summary, Map.of()).toString())
        .contains("\"not_looked_at\":[\"faults of the kinds");
  }

  @Test
  void faultsThatWereLeftOutAreNamedWithTheReasonAndSpoilNothing() {
    run.leftOut = List.of("loss, slow: no root");
    RunSummary summary = run.summary();
    assertThat(summary.verdict()).isEqualTo(Verdict.OK);
    assertThat(SummaryJson.json(summary, Map.of()).toString())
        .contains("\"faults_left_out\":[\"loss, slow: no root\"]");
    assertThat(HtmlReport.of(summary, Map.of()))
        .contains("left out</h2><ul><li>loss, slow: no root");
  }

  @Test
  void whatWasDoneIsNotNamed() {
    run.asked = FaultKind.words();
    add(new Action.Put("ttl/0", "x", Condition.NONE, 60_000), OK);
    for (Verb.Name name : Verb.Name.values()) {
      var verb = new Verb(name, "verbs/1/", List.of("a"), 1);
      assertThat(run.summary().notLookedAt())
          .anyMatch(what -> what.startsWith("the verbs " + name.word()));
      add(verb, verb.answered(1));
    }
    var nothing = new Outcome.Failed("NO_LEADER", Outcome.Failed.SAYS_NOTHING);
    add(new Action.Get("register/0", ReadLevel.STALE), nothing);
    add(new Action.Get("register/0", ReadLevel.bounded(Duration.ofMillis(9))), nothing);
    add(new Action.Get("register/0", ReadLevel.session(new Receipt(0, 1, 1))), nothing);
    assertThat(run.summary().notLookedAt())
        .allMatch(what -> what.startsWith("the loss of unsynced bytes"));
  }

  @Test
  void writesOfUnknownOutcomeHideRefusedOnesThatWereApplied() {
    long writes = run.history.size();
    for (long i = 0; i < writes; i++) {
      add(
          new Action.Put("register/0", "unknown-" + i, Condition.NONE, 0),
          new Outcome.Unknown("?"));
    }
    assertThat(run.summary().notLookedAt())
        .anyMatch(what -> what.startsWith("many refused writes, which may have been applied: "));
  }

  @Test
  void aForeignClusterIsKnownByItsAnswersOnly() {
    run.foreign = true;
    assertThat(run.summary().notLookedAt())
        .contains(
            "faults, since others make them",
            "shards that stand still",
            "changes of the cluster that nobody asked for");
  }

  @Test
  void oneNodeHasNothingToLose() {
    run.nodes = 1;
    run.replicas = new ReplicaComparison(1, List.of(1, 1, 1), 9_999, List.of());
    RunSummary summary = run.summary();
    assertThat(summary.verdict()).isEqualTo(Verdict.OK);
    assertThat(summary.notLookedAt())
        .contains(
            "clusters that can lose a node",
            "whether replicas are equal, since each shard has one");
  }
}
