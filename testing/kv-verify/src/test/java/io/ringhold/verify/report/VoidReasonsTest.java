package io.ringhold.verify.report;

import static io.ringhold.verify.report.PlantedRun.fault;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.client.Condition;
import io.ringhold.client.Receipt;
import io.ringhold.verify.ReplicaComparison;
import io.ringhold.verify.check.Violation;
import io.ringhold.verify.history.Action;
import io.ringhold.verify.history.Operation;
import io.ringhold.verify.history.Outcome;
import io.ringhold.verify.nemesis.FaultLog;
import io.ringhold.verify.nemesis.Nemesis;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs in which nobody contradicts anybody, because there is nothing to contradict.
@Tag("slow")
class VoidReasonsTest {
  private PlantedRun run = new PlantedRun(20_000, 0, 0);

  private void assertVoid(String... reasons) {
    RunSummary summary = run.summary();
    assertThat(summary.verdict()).isEqualTo(Verdict.VOID);
    assertThat(summary.reasons()).containsExactly(reasons);
  }

  private static final String[] NOTHING = {
    "too few operations succeeded, by workload (register: 0, set: 0, counter: 0, bank: 0, retry: 0); fewer than 25 show nothing",
    "too few operations succeeded, by kind (get: 0, put: 0, delete: 0, batch: 0, scan: 0); fewer than 5 show nothing",
    "too few operations succeeded, by shard (0: 0, 1: 0, 2: 0); fewer than 3 show nothing"
  };

  @Test
  void aRunWhoseOperationsAllFailedShowsNothing() {
    run.tell(new Outcome.Failed("NO_LEADER", Outcome.Failed.SAYS_NOTHING));
    assertVoid(NOTHING);
  }

  @Test
  void aRunWhoseOperationsAllHaveUnknownOutcomesShowsNothing() {
    run.tell(new Outcome.Unknown("DEADLINE"));
    assertVoid(NOTHING);
  }

  @Test
  void readsOfKeysThatNobodyEverWroteShowNothing() {
    run.tell(new Outcome.Ok(new Receipt(0, 1, 1), List.of(), List.of()));
    run.history
        .subList(0, 20_000)
        .replaceAll(o ->
            new Operation(
                1, new Action.Get("register/7"), o.startNanos(), o.endNanos(), o.outcome()));
    assertVoid(NOTHING);
  }

  @Test
  void aWorkloadThatHardlyDidAnythingIsNamed() {
    run = new PlantedRun(200, 0, 0);
    assertVoid("too few operations succeeded, by workload (set: 20); fewer than 25 show nothing");
  }

  @Test
  void whateverElseWasTriedMustHaveSucceededToo() {
    Operation last = run.history.getLast();
    run.history.add(
        new Operation(
            2,
            new Action.Get("ttl/0"),
            last.startNanos(),
            last.endNanos(),
            new Outcome.Failed("NO_LEADER", Outcome.Failed.SAYS_NOTHING)));
    assertVoid("too few operations succeeded, by workload (ttl: 0); fewer than 25 show nothing");
  }

  @Test
  void aRunThatAskedForMovesAndHadNoneIsVoid() {
    run.asked = List.of("membership");
    run.intended =
        List.of(
            new Nemesis.Intended("membership", "join", true),
            new Nemesis.Intended("membership", "move", true));
    run.faults = List.of(fault("membership", "join", 500, 700));
    assertVoid(
        "the fault 'membership move' did not take place, and the run was long enough for it");
  }

  @Test
  void aShortRunNeedsOneFaultOfEachKindAndNamesTheOthers() {
    run.asked = List.of("membership");
    run.intended =
        List.of(
            new Nemesis.Intended("membership", "join", false),
            new Nemesis.Intended("membership", "move", false));
    run.faults = List.of(fault("membership", "join", 500, 700));
    assertThat(run.summary().verdict()).isEqualTo(Verdict.OK);
    assertThat(run.summary().notLookedAt())
        .contains("faults for which there was no time: membership move");
    run.faults = List.of();
    assertVoid("no fault of the kind membership took place");
  }

  @Test
  void aFaultThatBeganAndFailedIsNone() {
    run.asked = List.of("kill");
    long at = run.history.get(500).startNanos();
    run.faults = List.of(new FaultLog.Event("kill", "all", "", Set.of(), at, at + 1, true));
    assertVoid("no fault of the kind kill took place");
  }

  @Test
  void aRunWhoseWritesAllCameAfterItsFaultsIsVoid() {
    run.faults = List.of(fault("kill", "all", 0, 700));
    assertVoid("no write was acknowledged before the last fault began, so none could be lost");
    run.faults = List.of(fault("kill", "all", 0, 700), fault("kill", "any", 800, 900));
    assertThat(run.summary().verdict()).isEqualTo(Verdict.OK);
  }

  @Test
  void aComparisonWithoutShardsIsNone() {
    run.replicas = new ReplicaComparison(3, List.of(), 9_999, List.of());
    assertVoid("no replicas were compared, since the cluster named no shard");
  }

  @Test
  void aComparisonOfFewerReplicasThanThereShouldBeIsNone() {
    run.replicas = new ReplicaComparison(3, List.of(3, 1, 3), 9_999, List.of());
    assertVoid("only 1 of the 3 replicas of shard 1 could be compared");
  }

  @Test
  void whatAllReplicasHaveLostIsLost() {
    run.replicas = new ReplicaComparison(3, List.of(3, 3, 3), 2_003, List.of());
    RunSummary summary = run.summary();
    assertThat(summary.verdict()).isEqualTo(Verdict.VIOLATED);
    assertThat(summary.violations())
        .extracting(Violation::message)
        .containsExactly(
            "the replicas hold 2003 entries, and at least 2004 of those that the last scan read must still be there");
  }

  @Test
  void whatADeleteOfUnknownOutcomeTakesLaterIsNotLost() {
    run.replicas = new ReplicaComparison(3, List.of(3, 3, 3), 2_003, List.of());
    long end = run.history.getLast().startNanos();
    run.history.add(
        run.history.size() - 1,
        new Operation(
            2,
            new Action.Delete("retry/0", Condition.NONE),
            end - 9,
            end - 8,
            new Outcome.Unknown("DEADLINE")));
    assertThat(run.summary().verdict()).isEqualTo(Verdict.OK);
  }
}
