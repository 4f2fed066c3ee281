package io.ringhold.operator.backup;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringhold.operator.api.BackupVolume;
import io.ringhold.operator.backup.BackupWorkloads.Blocked;
import io.ringhold.operator.backup.BackupWorkloads.Unfinished;
import io.ringhold.operator.objects.BackupClaim;
import io.ringhold.operator.objects.BackupObjects;
import java.net.HttpURLConnection;
import org.jspecify.annotations.Nullable;

/// Checks the volume claim of a repository before any pod is made for it. It only reads.
record RepositoryClaims(KubernetesClient client) {
  private static final String RETAIN = "Retain";

  /// What the pods do with the repository.
  enum Use {
    RESTORE,
    BACK_UP,
    BACK_UP_WITH_LOG
  }

  /// Returns `objects` fitted to the claim of their repository, if it has one.
  ///
  /// @throws Unfinished if the pods could not use the claim
  BackupObjects checkClaim(BackupObjects objects, Use use) throws Unfinished {
    if (!(objects.repository().volume instanceof BackupVolume volume)) {
      return objects;
    }
    String name = "the PersistentVolumeClaim " + volume.claimName;
    if (volume.claimName.matches(BackupVolume.DATA_CLAIM)) {
      throw new Blocked(
          name + " can belong to a member and be deleted with it. Use a claim of another name");
    }
    PersistentVolumeClaim found =
        client
            .persistentVolumeClaims()
            .inNamespace(objects.owner().getMetadata().getNamespace())
            .withName(volume.claimName)
            .get();
    if (found == null) {
      throw new Unfinished(name + " does not exist in this namespace. Create it");
    }
    var claim = BackupClaim.of(found);
    if (obstacle(found, claim, use, objects.settings().affinity) instanceof String obstacle) {
      throw new Blocked(name + " " + obstacle);
    }
    if (!isIn("Bound", found) && !waitsForAPod(claim)) {
      throw new Unfinished(
          "%s is not bound to a volume. See: kubectl describe pvc %s"
              .formatted(name, volume.claimName));
    }
    return objects.withClaim(claim);
  }

  /// Says why the backups could be deleted with the namespace, and what to do about it. Returns
  /// null if they would outlive it, or if the user has accepted their deletion.
  ///
  /// @param checked the result of [#checkClaim]
  @Nullable String riskOfDeletion(BackupObjects checked) {
    if (!(checked.repository().volume instanceof BackupVolume volume)
        || !(checked.claim() instanceof BackupClaim claim)
        || Boolean.TRUE.equals(volume.allowDeletionWithNamespace)) {
      return null;
    }
    String risk;
    try {
      risk =
          claim.volumeName().isEmpty()
              ? riskOfClass(claim.storageClassName())
              : riskOfVolume(claim.volumeName());
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      risk =
          "could be deleted with this namespace: the operator may not read its reclaim policy. Let it get persistentvolumes and storageclasses";
    }
    return risk == null
        ? null
        : "the PersistentVolumeClaim %s %s. Or accept the loss of all backups in that case, with repository.volume.allowDeletionWithNamespace: true"
            .formatted(volume.claimName, risk);
  }

  /// The policy of a volume can be changed, so that of its class says nothing about it.
  private @Nullable String riskOfVolume(String name) {
    PersistentVolume volume = client.persistentVolumes().withName(name).get();
    if (volume == null) {
      return "names the PersistentVolume %s, which does not exist. Create it with the reclaim policy Retain"
          .formatted(name);
    }
    String policy = volume.getSpec().getPersistentVolumeReclaimPolicy();
    return RETAIN.equals(policy)
        ? null
        : "would lose its data if this namespace is deleted, because its volume has the reclaim policy %s. Run: kubectl patch pv %s -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'"
            .formatted(policy, name);
  }

  private @Nullable String riskOfClass(String name) {
    StorageClass found = client.resources(StorageClass.class).withName(name).get();
    return found != null && RETAIN.equals(found.getReclaimPolicy())
        ? null
        : "would lose its data if this namespace is deleted, because the StorageClass %s lacks reclaimPolicy: Retain. Use a claim of a class that has it, or one that is bound to a volume with that policy"
            .formatted(name);
  }

  private static @Nullable String obstacle(
      PersistentVolumeClaim found, BackupClaim claim, Use use, @Nullable Affinity affinity) {
    if (found.isMarkedForDeletion()) {
      return "is being deleted. Copy the backups that you need, and use another claim";
    }
    if (isIn("Lost", found)) {
      return "has lost its volume. Bring the volume back, or use another claim";
    }
    if ("Block".equals(found.getSpec().getVolumeMode())) {
      return "is a block device. Use a claim with volumeMode: Filesystem";
    }
    return switch (claim.access()) {
      case READ_WRITE_MANY -> null;
      case READ_WRITE_ONCE ->
          requiresOtherPods(affinity)
              ? "is ReadWriteOnce, so the operator adds a required podAffinity. With another required term, the first pod could never start. Change the term in pod.affinity to a preferred one"
              : null;
      case READ_WRITE_ONCE_POD ->
          use == Use.BACK_UP_WITH_LOG
              ? "is ReadWriteOncePod, so the pod that uploads the log would keep all jobs out. Use a ReadWriteOnce claim, or set continuous: false"
              : null;
      case READ_ONLY_MANY ->
          use == Use.RESTORE ? null : "is ReadOnlyMany. Use a claim that can be written to";
    };
  }

  private static boolean requiresOtherPods(@Nullable Affinity affinity) {
    return affinity != null
        && affinity.getPodAffinity() != null
        && !affinity.getPodAffinity().getRequiredDuringSchedulingIgnoredDuringExecution().isEmpty();
  }

  private static boolean isIn(String phase, PersistentVolumeClaim claim) {
    return claim.getStatus() != null && phase.equals(claim.getStatus().getPhase());
  }

  /// Whether the claim gets its volume only when a pod uses it, so that waiting would never end.
  private boolean waitsForAPod(BackupClaim claim) {
    return !claim.storageClassName().isEmpty()
        && client.resources(StorageClass.class).withName(claim.storageClassName()).get()
            instanceof StorageClass found
        && "WaitForFirstConsumer".equals(found.getVolumeBindingMode());
  }
}
