package io.ringhold.operator.plan;

import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.KvView.Level;
import io.ringhold.operator.observe.ObservedState;
import java.util.Optional;

/// Stops all pods of a cluster and keeps its volumes, and starts the pods again.
final class Hibernation {
  private Hibernation() {}

  static Optional<Plan> next(ObservedState seen) {
    KubeView kube = seen.kube();
    if (kube.set().isEmpty()) {
      return Optional.empty();
    }
    if (!seen.spec().hibernated) {
      return kube.size() == 0
          ? Optional.of(
              Plan.act(
                  new Action.Apply(ObjectSync.sized(seen, ObjectSync.firstSize(seen))),
                  Operation.Type.Hibernated,
                  "",
                  "Waking",
                  "makes the pods again"))
          : Optional.empty();
    }
    if (kube.size() == 0) {
      return Optional.of(
          Plan.idle(
              Operation.Type.Hibernated,
              "",
              "Hibernated",
              "hibernated: no pods, the volumes stay"));
    }
    return isCalm(seen)
        ? Optional.of(
            Plan.act(
                new Action.Shrink(ObjectSync.sized(seen, 0)),
                Operation.Type.Hibernated,
                "",
                "Stopping",
                "stops all pods; the volumes stay"))
        : Optional.empty();
  }

  private static boolean isCalm(ObservedState seen) {
    return seen.kv() instanceof KvView.Known known
        && known.level() == Level.WHOLE
        && known.moves() == 0
        // What is on a volume whose claim was deleted stays only while its pod does.
        && seen.kube().volumes().stream().noneMatch(KubeView.Volume::terminating);
  }
}
