package io.ringhold.operator.observe;

import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.ringhold.operator.api.KvCluster;
import io.ringhold.operator.objects.ArgoCd;
import io.ringhold.operator.objects.KubeView;
import io.ringhold.operator.objects.ResourceNames;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reduces a cluster's PersistentVolumeClaims to the fields that the planner needs.
record VolumeReader(
    KubeReader reader, List<KubeView.Pod> pods, List<PersistentVolumeClaim> claims) {
  private static final String HOSTNAME = "kubernetes.io/hostname";

  List<KubeView.Volume> read() {
    return claims.stream().map(this::read).toList();
  }

  private KubeView.Volume read(PersistentVolumeClaim claim) {
    int ordinal = ResourceNames.ordinal(claim.getMetadata().getName());
    return new KubeView.Volume(
        ordinal,
        claim.getMetadata().getName(),
        claim.getMetadata().getUid(),
        claim.isMarkedForDeletion(),
        "Lost".equals(claim.getStatus().getPhase()),
        boundTo(claim, ordinal),
        claim.getMetadata().getAnnotations() == null
            ? null
            : claim.getMetadata().getAnnotations().get(ResourceNames.STORE),
        bytes(claim.getSpec().getResources().getRequests()),
        bytes(claim.getStatus().getCapacity()),
        ArgoCd.mayDelete(claim));
  }

  private @Nullable String boundTo(PersistentVolumeClaim claim, int ordinal) {
    boolean unschedulable =
        pods.stream().anyMatch(p -> p.ordinal() == ordinal && p.unschedulableSince() != null);
    String volumeName = claim.getSpec().getVolumeName();
    if (!unschedulable || volumeName == null) {
      return null;
    }
    PersistentVolume volume = reader.get(PersistentVolume.class, null, volumeName);
    if (volume == null
        || volume.getSpec().getNodeAffinity() == null
        || volume.getSpec().getNodeAffinity().getRequired() == null) {
      return null;
    }
    List<String> hosts =
        volume.getSpec().getNodeAffinity().getRequired().getNodeSelectorTerms().stream()
            .flatMap(term -> term.getMatchExpressions().stream())
            .filter(expression -> expression.getKey().equals(HOSTNAME))
            .map(NodeSelectorRequirement::getValues)
            .flatMap(List::stream)
            .toList();
    return hosts.size() == 1 ? hosts.getFirst() : null;
  }

  /// Whether every volume that is smaller than the spec has a storage class that allows expansion.
  boolean canGrow(KvCluster cluster) {
    long wanted = Quantity.getAmountInBytes(cluster.getSpec().storage.size).longValue();
    return claims.stream()
        .filter(claim -> bytes(claim.getSpec().getResources().getRequests()) < wanted)
        .map(claim -> claim.getSpec().getStorageClassName())
        .distinct()
        .allMatch(this::letsGrow);
  }

  private boolean letsGrow(@Nullable String storageClass) {
    if (storageClass == null || storageClass.isEmpty()) {
      return false;
    }
    StorageClass kind = reader.get(StorageClass.class, null, storageClass);
    return kind != null && Boolean.TRUE.equals(kind.getAllowVolumeExpansion());
  }

  private static long bytes(@Nullable Map<String, Quantity> amounts) {
    Quantity storage = amounts == null ? null : amounts.get("storage");
    return storage == null ? 0 : Quantity.getAmountInBytes(storage).longValue();
  }
}
