package io.ringhold.operator.plan;

import io.ringhold.operator.objects.Services;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Chooses the operator's next action from an ordered list of steps. The first step that acts or
/// waits wins and the rest are skipped, so two operations never run at the same time.
public final class Planner {
  private static final Map<String, PlannerStep> STEPS = new LinkedHashMap<>();

  static {
    STEPS.put("close and open the disruption budget", EvictionGuard::next);
    STEPS.put("leave alone what is paused or being deleted", Preconditions::notPaused);
    STEPS.put("give a new cluster TLS", TlsDefault::next);
    STEPS.put("protect volumes from Argo CD", ObjectSync::protectVolumes);
    STEPS.put("delete the external Service", ExternalService::close);
    STEPS.put("hibernate and wake", Hibernation::next);
    STEPS.put("make the objects what they should be", ObjectSync::objects);
    STEPS.put("make new volumes follow the spec", ClaimTemplate::next);
    STEPS.put("end pods that an old template keeps from running", ObjectSync::stuckPods);
    STEPS.put("recover from a lost majority", Recovery::next);
    STEPS.put("stop here if the state of the cluster is unknown", Preconditions::stateKnown);
    STEPS.put("note which disk is on which volume", VolumeCleanup::note);
    STEPS.put("replace lost disks", DiskReplacement::next);
    STEPS.put("delete the volumes of removed members", VolumeCleanup::remove);
    STEPS.put("finish or take back a drain", ScaleIn::underWay);
    STEPS.put("replace disks for another class or a smaller size", StorageChange::next);
    STEPS.put("let a person work on members", Maintenance::next);
    STEPS.put("finish a change of the number of replicas", Replication::repair);
    STEPS.put("set the limits of moves", Rebalancing::limits);
    STEPS.put("let volumes grow", VolumeExpansion::next);
    STEPS.put("restart members on the newest template", Rollout::next);
    STEPS.put("take members away", ScaleIn::begin);
    STEPS.put("add members", ScaleOut::next);
    STEPS.put("change the number of replicas", Replication::begin);
    STEPS.put("write the external Service", ExternalService::open);
    STEPS.put("even out the load", Rebalancing::shards);
    STEPS.put("tell which deleted volumes are still needed", DiskReplacement::kept);
    STEPS.put("tell why the number of replicas stays", Replication::unfinished);
    STEPS.put("tell why disks of the old class or size stay", StorageChange::unfinished);
    STEPS.put("tell what volumes still lack", VolumeExpansion::unfinished);
    STEPS.put("tell who was drained by hand", ScaleIn::byHand);
  }

  private Planner() {}

  public static Iterable<String> steps() {
    return STEPS.keySet();
  }

  public static Plan next(ObservedState seen) {
    return first(STEPS.values().stream(), seen);
  }

  /// Plans without the first step, if that step wants to write the disruption budget; else empty.
  /// It is for a failed write: a policy may refuse it for ever, and no later step depends on it.
  public static Optional<Plan> afterFailure(ObservedState seen) {
    return EvictionGuard.next(seen).map(_ -> first(STEPS.values().stream().skip(1), seen));
  }

  private static Plan first(Stream<PlannerStep> steps, ObservedState seen) {
    Duration idle = Services.areClosed(seen.kube()) ? Plan.WHILE_RESTORING : Plan.LATER;
    return steps
        .map(step -> step.next(seen))
        .flatMap(Optional::stream)
        .findFirst()
        .orElse(new Plan(new Action.Nothing(), Operation.NONE, idle));
  }

  /// Returns the confirmed cluster state. Only steps after [Preconditions#stateKnown] may call it.
  static KvView.Known known(ObservedState seen) {
    return switch (seen.kv()) {
      case KvView.Known known -> known;
      case KvView.Unknown(var why) -> throw new IllegalStateException("planned blindly: " + why);
    };
  }
}
