package io.ringhold.operator.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.operator.api.RecoverySpec;
import io.ringhold.operator.api.RecoveryStatus.RecoveryState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A survivor has stored a plan without answering, and is down when the request ends.
final class RecoveryCancellationTest {
  private static final String OTHER_PLAN = "0".repeat(16);

  enum Ending {
    REFUSED,
    REFUSED_AND_REMOVED,
    EXPIRED,
    REMOVED,
    REPLACED,
    WHOLE,
    STATUS_LOST
  }

  private final World world = new World(3);
  private final Run run = new Run(world);

  RecoveryCancellationTest() {
    run.converge();
    world.pods.headMap(2).values().forEach(pod -> pod.stuck = "CrashLoopBackOff");
    world.survivorsWait = true;
    world.confirmationFailure = "UNAVAILABLE";
    world.isConfirmationUnanswered = true;
    request(World.PLAN);
    world.confirmation = World.Confirmation.WAITING;
    world.confirmationFailure = "PLAN_CHANGED";
    world.cancellationFailure = "UNKNOWN_PLAN";
    world.isConfirmationUnanswered = false;
  }

  private void request(String planId) {
    var recover = new RecoverySpec();
    recover.planId = planId;
    world.cluster.getSpec().recover = recover;
    run.looks(4);
  }

  private void end(Ending how) {
    switch (how) {
      case REFUSED -> world.confirmationFailure = "MAJORITY_ANSWERS";
      case REFUSED_AND_REMOVED -> {
        end(Ending.REFUSED);
        end(Ending.REMOVED);
      }
      case EXPIRED -> pass(Duration.ofMinutes(15));
      case REMOVED -> world.cluster.getSpec().recover = null;
      case REPLACED -> request(OTHER_PLAN);
      case WHOLE -> world.pods.values().forEach(pod -> pod.stuck = null);
      case STATUS_LOST -> world.cluster.setStatus(null);
    }
    run.looks(3);
  }

  private void pass(Duration time) {
    world.now = world.now.plus(time);
    run.looks(2);
  }

  private void survivorReturns() {
    world.cancellationFailure = "";
    run.looks(2);
  }

  private RecoveryState state() {
    return requireNonNull(world.cluster.getStatus().recovery).state;
  }

  private List<String> cancelled() {
    return requireNonNull(world.cluster.getStatus().recovery).cancellations.stream()
        .map(one -> one.planId)
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void thePlanIsCancelledWhenItsSurvivorReturns(Ending how) {
    end(how);
    run.disturb(Disturbance.KILLED);
    pass(Duration.ofMinutes(25));
    assertThat(cancelled()).containsExactly(World.PLAN);
    assertThat(state())
        .isEqualTo(how == Ending.REPLACED ? RecoveryState.Refused : RecoveryState.Cancelling);

    survivorReturns();
    assertThat(world.confirmation).isEqualTo(World.Confirmation.ENDED);
    assertThat(state()).isEqualTo(RecoveryState.Refused);
    assertThat(cancelled()).isEmpty();
  }

  /// The negative control.
  @ParameterizedTest
  @EnumSource
  void withoutTheCancellationsThePlanCouldStillRun(Ending how) {
    run.cancels = false;
    end(how);
    survivorReturns();
    assertThat(world.confirmation).isEqualTo(World.Confirmation.WAITING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNAVAILABLE", "IN_DOUBT", "ALREADY_DECIDED", "BUILD_TOO_OLD"})
  void timeAloneDoesNotRefuseAPlanThatMayHaveBeenDecided(String failure) {
    world.cancellationFailure = failure;
    end(Ending.REMOVED);
    pass(Duration.ofDays(1));
    assertThat(state()).isEqualTo(RecoveryState.Cancelling);

    world.cancellationFailure = "UNKNOWN_PLAN";
    run.looks(1);
    assertThat(state()).isEqualTo(RecoveryState.Refused);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPlanThatIsSetAgainAfterAnotherStillCountsAsStored(boolean isWhole) {
    end(Ending.REPLACED);
    run.disturb(Disturbance.KILLED);
    end(isWhole ? Ending.WHOLE : Ending.REFUSED);
    request(World.PLAN);
    assertThat(state()).isEqualTo(RecoveryState.Cancelling);
  }

  @Test
  void anEarlierPlanIsNotCancelledWhileTheSurvivorsCarryOutTheNextOne() {
    end(Ending.REMOVED);
    request(OTHER_PLAN);
    world.confirmationFailure = "";
    request(World.PLAN);
    survivorReturns();
    assertThat(state()).isEqualTo(RecoveryState.Confirmed);
    assertThat(RecoveryCancellation.due(world.seen(), world.cluster.getStatus().recovery))
        .isEmpty();
  }

  @Test
  void theCancellationsHoldUpNoOtherWork() {
    end(Ending.WHOLE);
    world.cluster.getSpec().replicas = 4;
    run.converge();
    assertThat(world.pods).hasSize(4);
    assertThat(state()).isEqualTo(RecoveryState.Cancelling);
  }
}
