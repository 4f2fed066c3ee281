package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/// What to back up, and where to.
@ValidationRule(value = "self == oldSelf", message = "you cannot change a KvBackup; make a new one")
public final class KvBackupSpec {
  /// Name of a KvCluster in this namespace.
  @Required
  @Size(min = 1, max = 40)
  public String cluster = "";

  @Required public BackupRepository repository = new BackupRepository();

  /// Limits the upload. 0 means no limit.
  @Default("16")
  @Min(0)
  public int mibPerSecond = 16;
}
