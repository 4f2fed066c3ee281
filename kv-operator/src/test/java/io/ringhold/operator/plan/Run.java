package io.ringhold.operator.plan;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.ringhold.operator.act.ConfirmationTracker;
import io.ringhold.operator.api.KvClusterStatus;
import io.ringhold.operator.api.RecoveryStatus;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An operator and its world.
final class Run {
  private static final int LOOKS_MAX = 200;

  /// Looks that a disturbance lasts.
  static final int DISTURBED = 15;

  final World world;

  /// The pods and volumes that it took away, but for pods that could not run.
  final List<Action> taken = new ArrayList<>();

  /// False for the control of the cancellations.
  boolean cancels = true;

  Action intended = new Action.Nothing();
  private ConfirmationTracker confirmations = new ConfirmationTracker();

  Run(World world) {
    this.world = world;
  }

  void disturb(Disturbance how) {
    KvView then = world.seen().kv();
    switch (how) {
      case KILLED -> {
        look(null, false);
        intended = new Action.Nothing();
        confirmations = new ConfirmationTracker();
      }
      case REFUSING -> {
        world.refusing = true;
        looks(null);
        world.refusing = false;
      }
      case SILENT -> {
        taken.clear();
        looks(new KvView.Unknown("silent"));
        assertThat(taken).as("taken away blindly").isEmpty();
      }
      case OLD -> looks(then);
      case CLAIM_DELETED ->
          world.disks.values().stream().findFirst().ifPresent(d -> d.terminating = true);
      case NAME_TAKEN -> {
        world.objects.remove("Serviceorders");
        world.others.add(
            new ServiceBuilder().withNewMetadata().withName("orders").endMetadata().build());
        looks(null);
        assertThat(world.objects).doesNotContainKey("Serviceorders");
        world.others.clear();
      }
      case MACHINE_BACK ->
          world.machines.stream()
              .min(Comparator.naturalOrder())
              .ifPresent(machine -> {
                world.machines.remove(machine);
                looks(2);
                world.machines.add(machine);
              });
      case SPEC_CHANGED -> {
        int wished = world.cluster.getSpec().replicas;
        world.cluster.getSpec().replicas = wished + 1;
        looks(null);
        world.cluster.getSpec().replicas = wished;
      }
      case CREATED_AGAIN -> world.createAgain();
    }
  }

  private void looks(@Nullable KvView instead) {
    for (int look = 0; look < DISTURBED; look++) {
      look(instead, true);
    }
  }

  void looks(int count) {
    for (int look = 0; look < count; look++) {
      look(null, true);
    }
  }

  /// One look and one step of the operator, and a moment of all others. True when all is done.
  ///
  /// @param instead what it sees of the cluster, if that is not what is there
  boolean look(@Nullable KvView instead, boolean reports) {
    world.now = world.now.plusSeconds(10);
    ObservedState there = world.seen();
    ObservedState seen =
        instead == null
            ? there
            : new ObservedState(there.now(), there.cluster(), there.kube(), instead);
    confirmations.observe(seen);
    Plan plan = Planner.next(seen);
    world.applyBackgroundWrites(seen);
    RecoveryStatus answer = null;
    if (!plan.action().isFinal() || plan.action().equals(intended)) {
      confirmations.begin(seen, plan.action());
      boolean isDone = world.apply(plan.action());
      answer =
          isDone
              ? Recovery.succeeded(seen, plan.action())
              : Recovery.failed(
                  seen,
                  plan.action(),
                  world.recoveryFailure(plan.action()),
                  "a member",
                  confirmations.recordFailure(seen, plan.action(), world.isConfirmationUnanswered));
      if (takesAway(seen, plan.action())) {
        taken.add(plan.action());
      }
    }
    intended = plan.action();
    if (reports) {
      world.report(seen, plan);
      if (answer != null) {
        world.cluster.getStatus().recovery = answer;
      }
      if (cancels) {
        cancel(seen, world.cluster.getStatus());
      }
    }
    world.kubernetes();
    world.servers();
    return plan.action() instanceof Action.Nothing
        && switch (plan.operation().type()) {
          case None -> true;
          case Hibernated -> plan.operation().step().equals("Hibernated");
          case Maintenance -> plan.operation().step().equals("InMaintenance");
          default -> false;
        };
  }

  private void cancel(ObservedState seen, KvClusterStatus status) {
    for (Action.CancelRecovery action : RecoveryCancellation.due(seen, status.recovery)) {
      RecoveryStatus before = requireNonNull(status.recovery);
      status.recovery =
          world.apply(action)
              ? RecoveryCancellation.succeeded(before, action)
              : RecoveryCancellation.failed(
                  before, action, world.recoveryFailure(action), "a member", seen.now());
    }
  }

  private static boolean takesAway(ObservedState seen, Action action) {
    return switch (action) {
      case Action.DeletePod(var name, _) ->
          seen.kube().pods().stream()
              .noneMatch(pod -> pod.name().equals(name) && pod.stuck() != null);
      case Action.EvictPod _, Action.FreeVolume _, Action.DeleteVolume _, Action.Shrink _ -> true;
      default -> false;
    };
  }

  Condition condition(String type) {
    return world.cluster.getStatus().conditions.stream()
        .filter(condition -> condition.getType().equals(type))
        .findFirst()
        .orElseThrow();
  }

  /// How many looks it took.
  int converge() {
    return converge(() -> {});
  }

  /// @param check runs after each look
  int converge(Runnable check) {
    for (int look = 1; look <= LOOKS_MAX; look++) {
      boolean isDone = look(null, true);
      check.run();
      if (isDone) {
        return look;
      }
    }
    throw new AssertionError("does not converge: " + Planner.next(world.seen()));
  }
}
