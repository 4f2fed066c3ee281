package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.ringhold.operator.api.KvCluster;
import java.util.Map;
import java.util.Optional;

/// Says who owns an existing Kubernetes object whose name a cluster needs.
public enum ObjectOwner {
  /// The object belongs to this cluster.
  CLUSTER,
  /// The object belongs to a deleted cluster of the same name, and will be garbage-collected.
  DELETED_CLUSTER,
  /// The object belongs to somebody else, and is never touched.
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
        // `kubectl delete kvc --cascade=orphan` leaves running objects without an owner.
        .orElseGet(() -> isLabelled(cluster, object) ? CLUSTER : OTHER);
  }

  /// Returns the owner reference that is the object's controller. An object has at most one.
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
