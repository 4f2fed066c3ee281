package io.ringhold.operator.objects;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.List;

/// What backups have to know about the volume claim of their repository.
///
/// @param volumeName empty until the claim has a volume
/// @param storageClassName empty if the claim has no class
public record BackupClaim(String uid, Access access, String volumeName, String storageClassName) {
  /// Who can use the volume at the same time.
  public enum Access {
    READ_WRITE_MANY,
    READ_WRITE_ONCE,
    READ_WRITE_ONCE_POD,
    READ_ONLY_MANY
  }

  public static BackupClaim of(PersistentVolumeClaim claim) {
    return new BackupClaim(
        claim.getMetadata().getUid(),
        access(claim.getSpec().getAccessModes()),
        requireNonNullElse(claim.getSpec().getVolumeName(), ""),
        requireNonNullElse(claim.getSpec().getStorageClassName(), ""));
  }

  private static Access access(List<String> modes) {
    if (modes.contains("ReadWriteMany")) {
      return Access.READ_WRITE_MANY;
    }
    if (modes.contains("ReadWriteOnce")) {
      return Access.READ_WRITE_ONCE;
    }
    return modes.contains("ReadWriteOncePod") ? Access.READ_WRITE_ONCE_POD : Access.READ_ONLY_MANY;
  }
}
