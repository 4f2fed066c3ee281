package io.ringhold.backup;

import com.google.common.primitives.Longs;
import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// A backup from its first attempt until its manifest is written. The attempts share one id, so
/// that failures do not pile up objects.
///
/// Its object `running/ID` keeps pruning from its data for two days. During an attempt it also
/// renews `active/ID`, so that `follow` does not make a second backup beside it.
final class UnfinishedBackup {
  private static final String ACTIVE = "active/";
  private static final Duration KEPT = Duration.ofDays(2);
  private static final Duration RENEWAL = Duration.ofSeconds(10);

  /// The replicas that have failed an attempt, each as the number of its shard and its node.
  final Set<Map.Entry<Integer, String>> failedSources = ConcurrentHashMap.newKeySet();

  private final Repository repository;
  private String id = "";

  UnfinishedBackup(Repository repository) {
    this.repository = repository;
  }

  interface Attempt extends AutoCloseable {
    @Override
    void close();
  }

  /// Returns the id for the next attempt. It is a new one each day, as an id tells a backup's age.
  String nextId() {
    Instant now = repository.clock.instant();
    if (id.isEmpty() || ObjectNames.beganAt(id).isBefore(now.minus(KEPT.dividedBy(2)))) {
      id = ObjectNames.newBackupId(now);
    }
    return id;
  }

  /// Shows other processes that an attempt is under way, until the result is closed.
  Attempt begin() {
    String name = ACTIVE + id;
    renew(name);
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    var _ =
        timer.scheduleWithFixedDelay(
            () -> renew(name), RENEWAL.toMillis(), RENEWAL.toMillis(), TimeUnit.MILLISECONDS);
    return () -> {
      timer.close();
      deleteIfPossible(name);
    };
  }

  private void renew(String name) {
    try {
      repository.write(name, Longs.toByteArray(repository.clock.millis()));
    } catch (IOException _) {
      // At worst `follow` makes a backup too. The attempt's own writes report the cause.
    }
  }

  /// Whether another process is making a backup.
  boolean isAnotherActive() throws IOException {
    for (String name : repository.names(ACTIVE)) {
      if (!name.equals(ACTIVE + id) && isActive(repository, name)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isActive(Repository repository, String name) throws IOException {
    return repository
        .readIfWhole(name)
        .filter(at ->
            Math.abs(repository.clock.millis() - Longs.fromByteArray(at)) < 3 * RENEWAL.toMillis())
        .isPresent();
  }

  /// Keeps pruning from the objects with this backup's id, and from those that `soFar` lists.
  void protect(Manifest soFar) throws IOException {
    repository.write(Repository.RUNNING + id, soFar.toByteArray());
  }

  void commit(Manifest whole) throws IOException {
    // An hour is left for clocks that differ.
    if (repository.clock.millis() - whole.getTakenAtMs() > KEPT.minusHours(1).toMillis()) {
      throw new IOException("it took about two days, so its objects may be deleted as unfinished");
    }
    // A write that fails may still arrive, so no later attempt may change this backup's objects.
    id = "";
    repository.write(Repository.BACKUPS + whole.getId(), whole.toByteArray());
    deleteIfPossible(Repository.RUNNING + whole.getId());
  }

  private void deleteIfPossible(String name) {
    try {
      repository.bucket.delete(name);
    } catch (IOException _) {
      // The object expires, and pruning deletes it then.
    }
  }

  /// Deletes the markers of backups that were given up, so that their data counts as unneeded.
  static void deleteExpired(Repository repository) throws IOException {
    long nowMs = repository.clock.millis();
    for (String name : repository.names(Repository.RUNNING)) {
      String id = ObjectNames.backupOf(name);
      long atMs =
          repository
              .manifest(name)
              .map(Manifest::getTakenAtMs)
              .orElseGet(() -> ObjectNames.beganAt(id).toEpochMilli());
      if (nowMs - atMs >= KEPT.toMillis()) {
        if (!repository.hasBackup(id)) {
          repository.mark(new PruneMarker(nowMs, id).name());
        }
        repository.bucket.delete(name);
      }
    }
    for (String name : repository.names(ACTIVE)) {
      if (!isActive(repository, name)) {
        repository.bucket.delete(name);
      }
    }
  }
}
