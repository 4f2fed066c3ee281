package io.ringhold.operator.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringhold.operator.api.KvClusterSpec;
import io.ringhold.operator.api.RecoverySpec;
import io.ringhold.operator.api.RecoveryStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RecoveryTest {
  private final World world = new World(3);
  private final Run run = new Run(world);
  private final KvClusterSpec spec = world.cluster.getSpec();

  RecoveryTest() {
    run.converge();
  }

  private void loseDisks(int... ordinals) {
    for (int ordinal : ordinals) {
      world.disks.remove(ordinal);
      world.pods.remove(ordinal);
    }
  }

  private void stopTwoMembers() {
    world.pods.headMap(2).values().forEach(pod -> pod.stuck = "CrashLoopBackOff");
  }

  private void confirm(String planId) {
    var recover = new RecoverySpec();
    recover.planId = planId;
    spec.recover = recover;
  }

  private Condition recovered() {
    return world.cluster.getStatus().conditions.stream()
        .filter(one -> one.getType().equals("Recovered"))
        .findAny()
        .orElseThrow();
  }

  private void requireRecovery() {
    run.converge();
    assertThat(world.cluster.getStatus().clusterId).isEqualTo(World.RECOVERED_ID);
    assertThat(world.hasReplicas(3)).isTrue();
    assertThat(world.violations).isEmpty();
  }

  private void requireRetainedUntilNamed(int disks) {
    assertThat(run.taken).isEmpty();
    assertThat(Planner.next(world.seen()).operation().step()).isEqualTo("DiskRetained");
    assertThat(world.cluster.getStatus().retainedDisks).hasSize(disks);
    spec.replaceDisks = world.cluster.getStatus().retainedDisks;
    requireRecovery();
    assertThat(world.isWhole()).isTrue();
  }

  private void requireNoRecovery() {
    run.looks(20);
    assertThat(world.clusterId).isNotEqualTo(World.RECOVERED_ID);
    assertThat(run.taken).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void onlyTheFieldRecoversWheneverTheOperatorIsKilled(int looks) {
    loseDisks(0, 1);
    requireNoRecovery();
    assertThat(world.cluster.getStatus().message).contains("spec.recover.planId");
    confirm(World.PLAN);
    run.looks(looks);
    run.disturb(Disturbance.KILLED);
    requireRecovery();
    assertThat(recovered().getStatus()).isEqualTo("True");
    assertThat(run.taken).isEmpty();
  }

  @Test
  void theClusterIsAdoptedIfTheFieldIsRemovedAfterAConfirmationThatWasNotRecorded() {
    loseDisks(0, 1);
    confirm(World.PLAN);
    run.looks(2);
    run.disturb(Disturbance.KILLED);
    spec.recover = null;
    requireRecovery();
  }

  @Test
  void aWrongPlanIsRefusedAndASilentSurvivorIsAskedAgain() {
    loseDisks(0, 1);
    confirm("0".repeat(16));
    requireNoRecovery();
    assertThat(recovered().getMessage()).contains("PLAN_CHANGED");
    confirm(World.PLAN);
    world.blind = true;
    requireNoRecovery();
    world.blind = false;
    requireRecovery();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRefusedPlanDoesNotActInALaterOutage(boolean isWhole) {
    world.pods.firstEntry().getValue().stuck = isWhole ? null : "CrashLoopBackOff";
    confirm(World.PLAN);
    requireNoRecovery();
    assertThat(recovered().getReason()).isEqualTo("Refused");
    loseDisks(0, 1);
    requireNoRecovery();

    spec.recover = null;
    run.looks(1);
    confirm(World.PLAN);
    requireRecovery();
  }

  /// Confirms the plan. One member does not answer, and the others refuse it from then on.
  private void confirmWithoutAnswer(String firstFailure, String laterFailure) {
    loseDisks(0, 1);
    confirm(World.PLAN);
    world.confirmationFailure = firstFailure;
    world.isConfirmationUnanswered = true;
    run.looks(3);
    world.confirmationFailure = laterFailure;
    world.isConfirmationUnanswered = false;
    run.looks(1);
  }

  @ParameterizedTest
  @CsvSource({"UNAVAILABLE, true", "UNAVAILABLE, false", "PLAN_CHANGED, true", "NO_COPY, true"})
  void afterAnUnansweredConfirmationAChangedPlanDoesNotEndTheRequest(
      String firstFailure, boolean survivorReturns) {
    confirmWithoutAnswer(firstFailure, "PLAN_CHANGED");
    requireNoRecovery();
    assertThat(recovered().getReason()).isEqualTo("Requested");

    world.confirmationFailure = "";
    if (survivorReturns) {
      requireRecovery();
    } else {
      world.now = world.now.plus(Duration.ofMinutes(15));
      requireNoRecovery();
      requireRefusalOnlyAfterTheExpiry();
    }
  }

  private void requireRefusalOnlyAfterTheExpiry() {
    assertThat(recovered().getReason()).isEqualTo("Cancelling");
    world.now = world.now.plus(Duration.ofMinutes(30));
    run.looks(2);
    assertThat(recovered().getReason()).isEqualTo("Refused");
  }

  @ParameterizedTest
  @CsvSource({
    "UNAVAILABLE, MAJORITY_ANSWERS",
    "MAJORITY_ANSWERS, PLAN_CHANGED",
    "UNAVAILABLE, REPLAY_FAILED",
    "REPLAY_FAILED, PLAN_CHANGED"
  })
  void afterAnUnansweredConfirmationOtherRefusalsEndTheRequest(
      String firstFailure, String laterFailure) {
    confirmWithoutAnswer(firstFailure, laterFailure);
    world.confirmationFailure = "";
    requireNoRecovery();
    requireRefusalOnlyAfterTheExpiry();
  }

  @ParameterizedTest
  @CsvSource({"UNAVAILABLE, true", "UNAVAILABLE, false", "'', true", "'', false"})
  void aChangedPlanDoesNotEndTheRequestIfTheResultOfACallWasNotRecorded(
      String failure, boolean isKilled) {
    stopTwoMembers();
    world.survivorsWait = true;
    confirm(World.PLAN);
    run.looks(2);
    world.confirmationFailure = failure;
    world.isConfirmationUnanswered = !failure.isEmpty();
    if (isKilled) {
      run.disturb(Disturbance.KILLED);
    } else {
      run.look(null, false);
    }
    world.confirmationFailure = "PLAN_CHANGED";
    world.isConfirmationUnanswered = false;
    requireNoRecovery();
    assertThat(recovered().getReason()).isEqualTo("Requested");
    assertThat(recovered().getMessage()).contains("may have stored the plan");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnansweredConfirmationStillCountsWhenItsPlanIsSetAgain(boolean isKilled) {
    confirmWithoutAnswer("UNAVAILABLE", "MAJORITY_ANSWERS");
    spec.recover = null;
    run.looks(1);
    if (isKilled) {
      run.disturb(Disturbance.KILLED);
    }
    world.confirmationFailure = "PLAN_CHANGED";
    confirm(World.PLAN);
    requireNoRecovery();
    assertThat(recovered().getReason()).isEqualTo("Requested");
  }

  @Test
  void aChangedPlanEndsTheRequestIfAllEarlierCallsWereDeclined() {
    loseDisks(0, 1);
    confirm(World.PLAN);
    world.confirmationFailure = "NOT_READY";
    run.looks(5);
    world.confirmationFailure = "PLAN_CHANGED";
    run.looks(2);
    assertThat(recovered().getReason()).isEqualTo("Refused");
    assertThat(requireNonNull(world.cluster.getStatus().recovery).cancellations).isEmpty();
  }

  @Test
  void aWholeClusterCancelsThePlanOnlyIfItMayHaveBeenSent() {
    confirm("0".repeat(16));
    run.looks(1);
    assertThat(recovered().getMessage()).contains("nothing was changed");

    stopTwoMembers();
    confirm(World.PLAN);
    world.confirmationFailure = "UNAVAILABLE";
    world.isConfirmationUnanswered = true;
    run.looks(3);
    world.pods.values().forEach(pod -> pod.stuck = null);
    run.converge();
    requireRefusalOnlyAfterTheExpiry();
    assertThat(recovered().getMessage())
        .contains("every shard is whole")
        .doesNotContain("nothing was changed");
  }

  @Test
  void aNewResourceIgnoresItsPlan() {
    loseDisks(0, 1);
    world.createAgain();
    confirm(World.PLAN);
    requireNoRecovery();
    requireRefusalOnlyAfterTheExpiry();
  }

  @Test
  void aClusterThatWasRecoveredByHandIsAdoptedOnlyWithItsPlan() {
    loseDisks(0, 1);
    world.apply(new Action.ConfirmRecovery(World.PLAN));
    confirm("0".repeat(16));
    run.looks(20);
    assertThat(Planner.next(world.seen()).operation().step()).isEqualTo("ForeignCluster");
    confirm(World.PLAN);
    requireRecovery();
  }

  @Test
  void oldVolumesStayUntilTheyAreNamed() {
    List<String> old =
        List.of(world.member("orders-0").storeId(), world.member("orders-1").storeId());
    stopTwoMembers();
    confirm(World.PLAN);
    run.looks(10);
    spec.recover = null;
    run.looks(10);
    assertThat(run.taken).isEmpty();
    assertThat(Planner.next(world.seen()).operation().step()).isEqualTo("DiskRetained");
    spec.replaceDisks = old;
    requireRecovery();
    assertThat(world.cluster.getStatus().retainedDisks).isEmpty();
  }

  @Test
  void volumesOnMachinesThatAreGoneStayUntilTheyAreNamed() {
    world.disks.headMap(2).values().forEach(disk -> world.machines.remove(disk.machine));
    requireNoRecovery();
    confirm(World.PLAN);
    run.looks(20);
    requireRetainedUntilNamed(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void oldVolumesStayWithoutTheStatusAndThePlan(boolean isCreatedAgain) {
    stopTwoMembers();
    world.apply(new Action.ConfirmRecovery(World.PLAN));
    run.looks(5);
    world.cluster.setStatus(null);
    assertThat(Planner.next(world.seen()).action()).isNotInstanceOf(Action.DeleteVolume.class);
    if (isCreatedAgain) {
      world.createAgain();
    }
    run.looks(30);
    requireRetainedUntilNamed(2);
  }

  @Test
  void aRolloutDoesNotHideTheRetainedVolumesOfAllFounders() {
    spec.replicas = 5;
    run.converge();
    confirm(World.PLAN);
    for (int look = 0; look < 30; look++) {
      world.pods.headMap(3).values().forEach(pod -> pod.stuck = "CrashLoopBackOff");
      run.looks(1);
    }
    requireRetainedUntilNamed(3);
    assertThat(world.seen().status().members).hasSize(5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRequestExpiresButItsClusterIsStillAdopted(boolean isPaused) {
    loseDisks(0, 1);
    world.blind = true;
    confirm(World.PLAN);
    run.looks(3);
    spec.paused = isPaused;
    run.looks(1);
    world.now = world.now.plus(Duration.ofMinutes(15));
    spec.paused = false;
    world.blind = false;
    requireNoRecovery();
    requireRefusalOnlyAfterTheExpiry();
    world.apply(new Action.ConfirmRecovery(World.PLAN));
    requireRecovery();
  }

  @Test
  void theClusterIsAdoptedIfTheFieldIsRemovedAfterTheRequestHasExpired() {
    loseDisks(0, 1);
    world.blind = true;
    confirm(World.PLAN);
    run.looks(3);
    world.now = world.now.plus(Duration.ofMinutes(15));
    run.looks(1);
    spec.recover = null;
    run.looks(2);
    world.blind = false;
    world.apply(new Action.ConfirmRecovery(World.PLAN));
    requireRecovery();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void removingTheFieldCancelsTheConfirmation(boolean isRecorded) {
    stopTwoMembers();
    world.survivorsWait = true;
    confirm(World.PLAN);
    run.looks(2);
    run.look(null, isRecorded);
    assertThat(world.confirmation).isEqualTo(World.Confirmation.WAITING);
    spec.recover = null;
    world.blind = true;
    run.looks(3);
    world.blind = false;
    run.looks(1);
    assertThat(world.confirmation).isEqualTo(World.Confirmation.ENDED);
    assertThat(Planner.next(world.seen()).operation().type()).isNotEqualTo(Operation.Type.Recover);
  }

  @Test
  void aConfirmationThatHasEndedIsReportedAndRepairsContinue() {
    stopTwoMembers();
    world.survivorsWait = true;
    confirm(World.PLAN);
    run.looks(5);
    assertThat(recovered().getReason()).isEqualTo("Confirmed");
    world.pods.values().forEach(pod -> pod.stuck = null);
    world.confirmation = World.Confirmation.ENDED;
    run.converge();
    run.looks(1);
    assertThat(recovered().getReason()).isEqualTo("Refused");
    assertThat(recovered().getMessage()).contains("PLAN_ENDED");
  }

  @Test
  void aClusterShrinksPastARetainedMemberDuringARollout() {
    spec.replicas = 5;
    run.converge();
    confirm(World.PLAN);
    for (int look = 0; look < 30; look++) {
      Stream.of(0, 1, 4)
          .map(world.pods::get)
          .filter(Objects::nonNull)
          .forEach(pod -> pod.stuck = "CrashLoopBackOff");
      run.looks(1);
    }
    assertThat(world.cluster.getStatus().retainedDisks).hasSize(3);
    spec.replaceDisks =
        List.of(
            requireNonNull(world.seen().kube().volume(0).orElseThrow().storeId()),
            requireNonNull(world.seen().kube().volume(1).orElseThrow().storeId()));
    spec.replicas = 4;
    spec.version = "9.9.9";
    requireRecovery();
    assertThat(world.seen().kube().size()).isEqualTo(4);
    assertThat(world.cluster.getStatus().retainedDisks).hasSize(1);
  }

  @Test
  void anotherPlanGetsItsOwnTime() {
    loseDisks(0, 1);
    confirm("0".repeat(16));
    requireNoRecovery();
    world.now = world.now.plus(Duration.ofDays(1));
    confirm(World.PLAN);
    requireRecovery();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 137})
  void onlyFoundersThatRefuseToStartMakeAllMembersFounders(int exitCode) {
    spec.replicas = 5;
    run.converge();
    // The first three vote in the meta group, which must keep its majority.
    world.members.sort(Comparator.comparing(World.Store::name).reversed());
    for (World.Running pod : world.pods.headMap(3).values()) {
      pod.stuck = "CrashLoopBackOff";
      pod.lastExitCode = exitCode;
    }
    assertThat(ObjectSync.founders(world.seen())).isEqualTo(exitCode == 1 ? 5 : 3);
  }

  @Test
  void foundersThatExitOnATemplateOfTheirOwnDoNotMakeAllMembersFounders() {
    spec.replicas = 5;
    run.converge();
    world.members.sort(Comparator.comparing(World.Store::name).reversed());
    for (int ordinal = 0; ordinal < 3; ordinal++) {
      var pod = new World.Running("pod-" + ordinal, "bad-setting", world.now);
      pod.stuck = "CrashLoopBackOff";
      pod.lastExitCode = 1;
      world.pods.put(ordinal, pod);
    }
    assertThat(ObjectSync.founders(world.seen())).isEqualTo(3);
  }

  @Test
  void aConfirmedRecoveryAdvisesRemovingTheFieldWhenTheOldClusterAnswers() {
    confirm(World.PLAN);
    var confirmed = new RecoveryStatus();
    confirmed.planId = World.PLAN;
    confirmed.state = RecoveryStatus.RecoveryState.Confirmed;
    world.cluster.getStatus().recovery = confirmed;
    loseDisks(2);
    world.blind = true;
    run.looks(1);
    assertThat(world.cluster.getStatus().message).doesNotContain("remove spec.recover");
    world.blind = false;
    run.looks(1);
    assertThat(world.cluster.getStatus().message).contains("remove spec.recover");
    spec.recover = null;
    run.converge();
    assertThat(world.isWhole()).isTrue();
  }

  @Test
  void emptyDisksJoinAlthoughAllFoundersAreLost() {
    spec.replicas = 5;
    run.converge();
    loseDisks(0, 1, 2);
    confirm(World.PLAN);
    requireRecovery();
    assertThat(world.seen().status().members).hasSize(5);
  }
}
