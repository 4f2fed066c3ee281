package io.ringhold.operator.api;

import io.fabric8.kubernetes.api.model.Condition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the jobs of this resource have done.
public final class BackupStatus {
  /// When the last backup was finished.
  public @Nullable String lastBackup;

  /// When the last test restore succeeded. Only a KvBackupSchedule has it.
  public @Nullable String lastVerifiedRestore;

  /// The earliest moment that can be restored, as the last scheduled backup has found it. Only a
  /// KvBackupSchedule has it.
  public @Nullable String restorableFrom;

  /// The moment whose data the last scheduled backup holds. If the log of changes is uploaded, you
  /// can also restore the moments between the backups, and later ones.
  public @Nullable String restorableUntil;

  /// The URL, or the claim and the path, that the other fields are about. Only a KvBackupSchedule
  /// has it.
  public @Nullable String repository;

  /// When the schedule last got another repository. Earlier jobs do not count.
  public @Nullable String repositoryChangeTime;

  /// The only condition is Ready. If it is false, its message says why.
  public List<Condition> conditions = List.of();
}
