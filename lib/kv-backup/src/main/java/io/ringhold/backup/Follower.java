package io.ringhold.backup;

import io.ringhold.client.KvClientOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the newest moment of a cluster restorable: it uploads the log, and makes a backup whenever
/// the log needs one to start from. One thread calls [#upload] again and again, and another
/// [#ensureBackup].
public final class Follower implements AutoCloseable {
  private static final Duration RETRY_MIN = Duration.ofSeconds(5);
  private static final Duration RETRY_MAX = Duration.ofMinutes(5);

  /// The pause after an incomplete backup. It is long because `follow` deletes no backups.
  private static final Duration AFTER_INCOMPLETE = Duration.ofHours(1);

  /// How often the repository is listed while all is well. A store charges for each request.
  private static final Duration INSPECT_EVERY = Duration.ofSeconds(15);

  private static final Duration LOOK_FOR_OTHERS_EVERY = Duration.ofSeconds(2);

  private final KvClientOptions cluster;
  private final Repository repository;
  private final BackupRate rate;
  private final Consumer<String> warnings;
  private final LogShipper shipper;
  private final UnfinishedBackup unfinished;

  private volatile LogShipper.@Nullable Shipped shipped;
  private volatile @Nullable LogBase base;
  private volatile @Nullable String backupFailure;

  private long restorableUntilMs;
  private long nextBackupAtMs;
  private Duration retry = RETRY_MIN;
  private long lookedAtMs;
  private long inspectedAtMs;

  /// @param problem why the uploaded changes cannot be restored, or null if they can
  public record Uploaded(LogShipper.Shipped shipped, @Nullable String problem) {}

  /// Ends a backup of this process, because another process makes one too.
  private static final class Superseded extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  public Follower(
      KvClientOptions cluster, Repository repository, BackupRate rate, Consumer<String> warnings)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.repository = repository;
    this.rate = rate;
    this.warnings = warnings;
    shipper = new LogShipper(cluster, repository, warnings);
    unfinished = new UnfinishedBackup(repository);
  }

  /// Uploads the next changes. After an [IOException], call it again.
  public Uploaded upload() throws IOException, InterruptedException {
    LogShipper.Shipped next = shipper.ship(restorableUntilMs);
    shipped = next;
    String problem = problem(next);
    // The metric is above 0 once `follow` runs. It is never ahead of this clock, so a shard whose
    // clock is ahead cannot hide that uploads have stopped.
    restorableUntilMs =
        problem == null
            ? Math.min(next.until().toEpochMilli() + 1, repository.clock.millis())
            : Math.max(restorableUntilMs, 1);
    return new Uploaded(next, problem);
  }

  private @Nullable String problem(LogShipper.Shipped log) {
    String problem =
        base instanceof LogBase known ? known.problem(log) : "the repository has yet to be checked";
    if (problem == null) {
      return log.problem();
    }
    return backupFailure instanceof String failure
        ? problem + ". The last attempt to mend that has failed: " + failure
        : problem;
  }

  /// Makes a backup if the log needs one, and returns it. It leaves that to any other process that
  /// is making one. After a failure it warns, and tries again in a later call.
  public Optional<Repository.Summary> ensureBackup(Consumer<String> progress)
      throws InterruptedException {
    if (!(shipped instanceof LogShipper.Shipped log)) {
      return Optional.empty();
    }
    if (base instanceof LogBase known
        && known.problem(log) == null
        && Math.abs(repository.clock.millis() - inspectedAtMs) < INSPECT_EVERY.toMillis()) {
      return Optional.empty();
    }
    try {
      // In this order, a backup that ends meanwhile is not missed.
      boolean isAnotherActive = unfinished.isAnotherActive();
      String problem = inspect().problem(log);
      if (problem == null) {
        backupFailure = null;
        retry = RETRY_MIN;
      } else if (!isAnotherActive && repository.clock.millis() >= nextBackupAtMs) {
        warnings.accept("making a backup, because " + problem);
        return Optional.of(backUp(progress));
      }
    } catch (Superseded _) {
      warnings.accept("leaving the backup to another process, which makes one too");
    } catch (IOException | BackupException e) {
      if (!Objects.equals(backupFailure, e.getMessage())) {
        warnings.accept("could not check the backups or make one; trying again: " + e.getMessage());
      }
      backupFailure = e.getMessage();
      nextBackupAtMs = repository.clock.millis() + retry.toMillis();
      retry = Collections.min(List.of(retry.multipliedBy(2), RETRY_MAX));
    }
    return Optional.empty();
  }

  private LogBase inspect() throws IOException {
    try {
      LogBase now =
          base instanceof LogBase known && known.isCurrent(repository)
              ? known
              : LogBase.of(repository);
      base = now;
      inspectedAtMs = repository.clock.millis();
      return now;
    } catch (IOException | BackupException e) {
      base = null;
      throw e;
    }
  }

  private Repository.Summary backUp(Consumer<String> progress)
      throws IOException, InterruptedException {
    Repository.Summary made =
        Backup.finish(
            unfinished, cluster, repository, rate, progress.andThen(_ -> lookForOthers()));
    backupFailure = null;
    if (!made.leftOut().isEmpty()) {
      nextBackupAtMs = repository.clock.millis() + AFTER_INCOMPLETE.toMillis();
    }
    var _ = inspect();
    return made;
  }

  private synchronized void lookForOthers() {
    long nowMs = repository.clock.millis();
    if (nowMs - lookedAtMs < LOOK_FOR_OTHERS_EVERY.toMillis()) {
      return;
    }
    lookedAtMs = nowMs;
    try {
      if (unfinished.isAnotherActive()) {
        throw new Superseded();
      }
    } catch (IOException _) {
      // At worst there are two backups. This one's own requests report the cause.
    }
  }

  @Override
  public void close() {
    shipper.close();
  }
}
