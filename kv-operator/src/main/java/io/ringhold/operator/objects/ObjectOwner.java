package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.ringhold.operator.api.KvCluster;
import java.util.Map;
import java.util.Optional;

/// Says who owns an existing Kubernetes object whose name a cluster needs.
public enum ObjectOwner {
  /// The cluster's own.
  CLUSTER,
  /// That of a deleted cluster of the same name: Kubernetes collects it.
  DELETED_CLUSTER,
  /// Somebody else's, and never touched.
  OTHER;

  public static ObjectOwner of(KvCluster cluster, HasMetadata object) {
    return controller(object)
        .map(controller -> {
          if (controller.getUid().equals(cluster.getMetadata().getUid())) {
            return CLUSTER;
          }
          return controller.getKind().equals(cluster.getKind())
                  && controller.getName().equals(cluster.getMetadata().getName())
              ? DELETED_CLUSTER
              : OTHER;
        })
        // `kubectl delete kvc --cascade=orphan` leaves them so, with all members at work.
        .orElseGet(() -> isLabelled(cluster, object) ? CLUSTER : OTHER);
  }

  /// Who makes the object what it is; of all its owners there is one such at most.
  public static Optional<OwnerReference> controller(HasMetadata object) {
    return object.getMetadata().getOwnerReferences().stream()
        .filter(owner -> Boolean.TRUE.equals(owner.getController()))
        .findFirst();
  }

  private static boolean isLabelled(KvCluster cluster, HasMetadata object) {
    Map<String, String> labels = object.getMetadata().getLabels();
    return labels != null
        && labels.entrySet().containsAll(ResourceNames.selector(cluster).entrySet());
  }
}
