package io.ringhold.operator.api;

import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import org.jspecify.annotations.Nullable;

/// What to back up, where to, and when.
public final class KvBackupScheduleSpec {
  /// Name of a KvCluster in this namespace.
  @Required
  @Pattern(ObjectName.PATTERN)
  @Size(min = 1, max = 40)
  public String cluster = "";

  @Required public BackupRepository repository = new BackupRepository();

  /// The backup runs at this fixed speed, and 0 means no limit. By default a backup slows down when
  /// the nodes are busy.
  @Min(0)
  public @Nullable Integer mibPerSecond;

  /// When to back up, in the format of a CronJob, in UTC. The first backup starts at once.
  @Default("0 2 * * *")
  public String schedule = "0 2 * * *";

  /// When to test a backup by restoring it to scratch space and comparing digests, as cron in UTC.
  @Default("0 5 * * *")
  public String verifySchedule = "0 5 * * *";

  public @Nullable ScratchVolume scratch;

  public @Nullable BackupPodSettings pod;

  /// How many backups stay in the repository. Those of a KvBackup count too. The newest backup that
  /// has passed a test restore also stays.
  @Default("7")
  @Min(1)
  public int keep = 7;

  /// The repository also keeps the backups and the log that a restore to any moment of this many
  /// past days needs. Upgrade an old cluster before you set it: the jobs run the kv command of the
  /// cluster's image, and fail if that lacks the option --keep-for.
  @Min(1)
  @Max(36500)
  public @Nullable Integer keepDays;

  /// If true, no job starts, and no old backup is deleted. Unless continuous is false, the log of
  /// changes is still uploaded, and its pod still makes a backup if the log continues none.
  @Default("false")
  public boolean suspend;

  /// If true, a pod uploads all changes every 5 seconds, so you can restore any moment.
  @Default("true")
  public boolean continuous = true;
}
