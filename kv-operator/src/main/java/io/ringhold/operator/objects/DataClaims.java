package io.ringhold.operator.objects;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.api.KvClusterSpec;
import java.util.Map;

/// Builds the template of the members' volume claims.
public final class DataClaims {
  private DataClaims() {}

  static PersistentVolumeClaim template(KvCluster cluster) {
    KvClusterSpec.Storage storage = cluster.getSpec().storage;
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withName(ResourceNames.VOLUME)
        .withLabels(ResourceNames.selector(cluster))
        .addToAnnotations(ArgoCd.SYNC_OPTIONS, String.join(",", ArgoCd.FOR_CLAIMS))
        .addToAnnotations(ResourceNames.STORAGE, VolumeSpec.of(storage).annotation())
        .addToAnnotations(
            hasChosenProtocol(cluster.getSpec())
                ? Map.of(ClaimMark.TLS_BY_DEFAULT.annotation(), "true")
                : Map.of())
        .endMetadata()
        .withNewSpec()
        .withAccessModes("ReadWriteOnce")
        .withStorageClassName(storage.storageClassName)
        .withNewResources()
        .withRequests(Map.of("storage", new Quantity(storage.size.toString())))
        .endResources()
        .endSpec()
        .build();
  }

  /// Whether the spec has TLS or declines it, so that its claims get [ClaimMark#TLS_BY_DEFAULT].
  public static boolean hasChosenProtocol(KvClusterSpec spec) {
    return spec.tls != null || Boolean.TRUE.equals(spec.allowUnauthenticated);
  }
}
