package io.ringhold.operator.backup;

import static io.ringhold.operator.observe.Resources.named;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.ringhold.operator.api.BackupVolume;

/// The claim `backups`, and repositories on claims.
final class Claims {
  static final String KINDS = "persistentvolumeclaims";
  static final String DISKS = "persistentvolumes";

  private Claims() {}

  static BackupVolume volume(String claimName) {
    var volume = new BackupVolume();
    volume.claimName = claimName;
    return volume;
  }

  /// The volume that a [#bound] claim has.
  static PersistentVolume disk(String reclaimPolicy) {
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .withName("disk-1")
        .endMetadata()
        .withNewSpec()
        .withPersistentVolumeReclaimPolicy(reclaimPolicy)
        .endSpec()
        .build();
  }

  static PersistentVolumeClaim bound(String accessMode) {
    return named(
        new PersistentVolumeClaimBuilder()
            .withNewMetadata()
            .endMetadata()
            .withNewSpec()
            .withAccessModes(accessMode)
            .withVolumeName("disk-1")
            .endSpec()
            .withNewStatus()
            .withPhase("Bound")
            .endStatus()
            .build(),
        "backups");
  }
}
