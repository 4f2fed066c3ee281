package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/// Deletes the objects that no backup needs, beside running backups and without a lock.
///
/// A backup uploads only to names with its own id, or to those of a backup that it builds on. It
/// lists the latter in its `running/` object, and then checks that the other backup still exists.
/// So an object is unneeded for good if no backup needs it at some moment after it was listed.
final class Sweep {
  /// The number of parallel deletes, since not all stores can delete many objects per request. At
  /// 50 ms each, they delete a day's log of 17,000 objects in half a minute.
  private static final int DELETES_AT_ONCE = 32;

  private static final int CANDIDATES_MAX = 100_000;

  private final Repository repository;
  private final Consumer<String> warnings;
  private final NameFilter needed = new NameFilter();

  /// The times of the backups whose objects are in [#needed], by the names of their manifests.
  private final Map<String, Long> takenAtMs = new HashMap<>();

  /// The backups that keep all objects with their id: running ones, and those that cannot be read.
  private final Set<String> keepingAll = new HashSet<>();

  private final List<String> candidates = new ArrayList<>();

  /// Whether a backup may need tables that this sweep cannot know.
  private boolean sparesTables;

  Sweep(Repository repository, Consumer<String> warnings) {
    this.repository = repository;
    this.warnings = warnings;
  }

  /// @param withoutLog backups that stay, but do not keep the log after them
  void run(Set<String> withoutLog) throws IOException {
    UnfinishedBackup.deleteExpired(repository);
    List<PruneMarker> markers = PruneMarker.all(repository);
    readManifests();
    // Only its data shows that a manifest is missing, so that stays until the backup is deleted.
    keepingAll.addAll(
        Inventory.lost(repository, id -> !takenAtMs.containsKey(Repository.BACKUPS + id)));
    repository.forEachObject(this::consider);
    deleteCandidates();
    deleteLog(withoutLog);
    deleteRecords();
    Set<String> existing = new HashSet<>(keepingAll);
    takenAtMs.keySet().forEach(name -> existing.add(ObjectNames.backupOf(name)));
    for (PruneMarker marker : markers) {
      if (!existing.contains(marker.backup()) || !marker.counts(repository.clock.millis())) {
        repository.bucket.delete(marker.name());
      }
    }
  }

  private void consider(Bucket.Stored object) throws IOException {
    if (!isNeeded(object.name())) {
      candidates.add(object.name());
    }
    if (candidates.size() == CANDIDATES_MAX) {
      deleteCandidates();
    }
  }

  private boolean isNeeded(String name) {
    return needed.mayContain(name)
        || keepingAll.contains(ObjectNames.backupOf(name))
        || (sparesTables && name.startsWith(Repository.TABLES));
  }

  private void deleteCandidates() throws IOException {
    readManifests();
    candidates.removeIf(this::isNeeded);
    delete(candidates);
    candidates.clear();
  }

  /// Reads the manifests until none has appeared, gone or changed meanwhile. Otherwise a table
  /// could pass unseen from a backup that is deleted to one that begins.
  private void readManifests() throws IOException {
    Set<Bucket.Stored> before;
    Set<Bucket.Stored> after = listManifests();
    do {
      before = after;
      for (Bucket.Stored manifest : before) {
        if (manifest.name().startsWith(Repository.RUNNING)
            || !takenAtMs.containsKey(manifest.name())) {
          read(manifest.name());
        }
      }
      after = listManifests();
    } while (!after.equals(before));
  }

  private Set<Bucket.Stored> listManifests() throws IOException {
    Set<Bucket.Stored> manifests = new HashSet<>();
    repository.bucket.forEach(Repository.RUNNING, manifests::add);
    repository.bucket.forEach(Repository.BACKUPS, manifests::add);
    manifests.removeIf(object -> !ObjectNames.isOurs(object.name()));
    return manifests;
  }

  private void read(String name) throws IOException {
    Optional<Manifest> manifest = repository.manifest(name);
    boolean isRunning = name.startsWith(Repository.RUNNING);
    if (isRunning || manifest.isEmpty()) {
      keepingAll.add(ObjectNames.backupOf(name));
    }
    if (manifest.isPresent()) {
      ObjectNames.of(manifest.get()).keySet().forEach(needed::add);
      takenAtMs.put(name, manifest.get().getTakenAtMs());
    } else if (!sparesTables && mayStillCount(name, isRunning)) {
      sparesTables = true;
      warnings.accept(
          "no table is deleted while %s cannot be read, because its backup may need it. That object goes when it is old enough"
              .formatted(name));
    }
  }

  /// Whether a manifest that was not read belongs to a running backup, or may be readable later.
  private boolean mayStillCount(String name, boolean isRunning) throws IOException {
    try {
      return repository.bucket.get(name).isPresent() && isRunning;
    } catch (Bucket.Unreadable _) {
      return true;
    }
  }

  /// Deletes the segments before the oldest backup but the last of them, which shows that none is
  /// missing after it.
  private void deleteLog(Set<String> withoutLog) throws IOException {
    long oldestAtMs =
        takenAtMs.entrySet().stream()
            .filter(backup -> !withoutLog.contains(ObjectNames.backupOf(backup.getKey())))
            .mapToLong(Map.Entry::getValue)
            .min()
            .orElse(0);
    delete(
        repository.log().reversed().stream()
            .filter(segment -> segment.newestAtMs() < oldestAtMs)
            .skip(1)
            .map(SegmentName::toString)
            .toList());
  }

  /// Deletes what is recorded about backups and objects that are gone.
  private void deleteRecords() throws IOException {
    var findings = new Findings(repository);
    Set<String> unusable = findings.unusable().keySet();
    List<String> records = new ArrayList<>(repository.names(Findings.VERIFIED));
    records.addAll(repository.names(Repository.RESTORING));
    readManifests();
    String oldestSegment = repository.log().stream().findFirst().map(String::valueOf).orElse("~");
    for (String name : unusable) {
      if (name.startsWith(Repository.LOG) ? name.compareTo(oldestSegment) < 0 : !isNeeded(name)) {
        findings.forget(name);
      }
    }
    List<String> backups = repository.names(Repository.BACKUPS);
    records.removeIf(name -> backups.contains(Repository.BACKUPS + ObjectNames.backupOf(name)));
    records.addAll(RestoreMarker.expiredObjects(repository));
    delete(records);
  }

  private void delete(Collection<String> names) throws IOException {
    var left = new ConcurrentLinkedQueue<>(names);
    Callable<Boolean> deleter =
        () -> {
          while (left.poll() instanceof String name) {
            repository.bucket.delete(name);
          }
          return true;
        };
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var done : threads.invokeAll(Collections.nCopies(DELETES_AT_ONCE, deleter))) {
        var _ = done.get();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    } catch (ExecutionException e) {
      throw new IOException(requireNonNull(e.getCause()).getMessage(), e);
    }
  }
}
