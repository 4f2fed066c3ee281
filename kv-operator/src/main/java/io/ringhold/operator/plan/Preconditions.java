package io.ringhold.operator.plan;

import io.ringhold.operator.observe.KvView;
import io.ringhold.operator.observe.ObservedState;
import java.util.Optional;

/// Planner steps that leave a cluster untouched when it is paused or being deleted, when its state
/// is unknown, or when its data does not match the KvCluster.
final class Preconditions {
  private Preconditions() {}

  static Optional<Plan> notPaused(ObservedState seen) {
    if (seen.cluster().isMarkedForDeletion()) {
      return Optional.of(Plan.await(Operation.Type.None, "", "Deleting", "is being deleted"));
    }
    return seen.spec().paused
        ? Optional.of(
            Plan.idle(Operation.Type.Paused, "", "Paused", "paused: the operator only looks on"))
        : Optional.empty();
  }

  /// Stops the planning while the cluster's state is unknown, as later steps may delete something.
  static Optional<Plan> stateKnown(ObservedState seen) {
    return switch (seen.kv()) {
      case KvView.Known known when isForeign(seen, known) ->
          Optional.of(
              Plan.await(
                  Operation.Type.Blocked,
                  "",
                  "ForeignCluster",
                  "the pods belong to cluster %s and this resource to %s: nothing is touched. Give it the volumes that belong to it. If you have recovered it with kv recover, set spec.recover.planId to that plan"
                      .formatted(known.clusterId(), seen.status().clusterId)));
      case KvView.Known _ -> Optional.empty();
      case KvView.Unknown(var why) ->
          ObjectSync.restore(seen)
              .or(() -> Founding.markClaims(seen))
              .or(() -> Optional.of(awaitAnswer(seen, why)));
    };
  }

  private static Plan awaitAnswer(ObservedState seen, String why) {
    return seen.status().clusterId == null
        ? Plan.await(
            Operation.Type.Create,
            "",
            "AwaitFounded",
            "waits for the members: " + why + Founding.advice(seen))
        : Plan.await(
            Operation.Type.Unknown,
            "",
            "AwaitAnswer",
            "the cluster cannot be judged, so nothing is changed: %s. %s"
                .formatted(why, Recovery.ADVICE));
  }

  private static boolean isForeign(ObservedState seen, KvView.Known known) {
    String ours = seen.status().clusterId;
    return ours != null && !ours.equals(known.clusterId());
  }
}
