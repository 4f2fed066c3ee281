package io.ringhold.operator.plan;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.ringhold.operator.objects.ClusterInfo;
import io.ringhold.operator.objects.TlsObjects;
import io.ringhold.operator.observe.ObservedState;
import java.util.List;
import java.util.stream.Stream;

/// Finds the writes that pass facts about Kubernetes on to the members: the zones of the machines,
/// and the keys that sign service account tokens. These change at any time, so the writes are made
/// beside the [Planner]'s action, and leave `Ready` and the times of the running operation alone.
public final class BackgroundWrites {
  private BackgroundWrites() {}

  public static List<HasMetadata> of(ObservedState seen) {
    if (seen.cluster().isMarkedForDeletion()) {
      return List.of();
    }
    // A paused cluster gets the keys too. Some clouds change them every week, and old keys would
    // lock applications out.
    return Stream.<HasMetadata>concat(
            ClusterInfo.withNewZones(seen.cluster(), seen.kube())
                .filter(_ -> !seen.spec().paused)
                .stream(),
            TlsObjects.withNewIssuers(seen.cluster(), seen.kube()).stream())
        .filter(wanted -> !seen.kube().unchanged().contains(wanted))
        .toList();
  }
}
