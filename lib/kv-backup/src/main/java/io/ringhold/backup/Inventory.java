package io.ringhold.backup;

import com.google.common.collect.Sets;
import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The backups of a repository, and what can be told of them without downloading their data.
///
/// @param backups those whose manifests can be read, oldest first
/// @param lost the ids of the others, whose manifests are damaged or missing
/// @param objects the number of tables and other data files
public record Inventory(List<Entry> backups, List<String> lost, long objects) {
  private static final int NAMES_MAX = 10;

  /// @param unusable the first of its objects that are missing, cut, or recorded in [Findings]
  /// @param isIntact whether all are there as they were stored. They may still be in doubt, because
  ///   another backup that shares them differs from its digest
  public record Entry(
      Repository.Summary backup, boolean wasVerified, List<String> unusable, boolean isIntact) {
    /// Whether it has all keyspaces, and nothing is known against it.
    public boolean isSound() {
      return unusable.isEmpty() && backup.leftOut().isEmpty();
    }
  }

  public static Inventory of(Repository repository) throws IOException {
    // The manifests are listed first, so that all their objects exist when those are listed.
    List<String> manifests = repository.names(Repository.BACKUPS);
    var stored = new NameFilter();
    var objects = new AtomicLong();
    repository.forEachObject(object -> {
      objects.incrementAndGet();
      stored.add(object.name() + " " + object.bytes());
      if (object.name().startsWith(Repository.PARTS) && object.bytes() >= Encryption.OVERHEAD) {
        stored.add(object.name() + " 0"); // A manifest lacks the sizes of some of these.
      }
    });
    var findings = new Findings(repository);
    Map<String, Findings.Kind> recorded = findings.unusable();
    Set<String> verified = findings.verified();
    List<Entry> backups =
        repository.summarize(
            manifests,
            manifest -> entry(manifest, verified.contains(manifest.getId()), stored, recorded),
            entry -> entry.backup().takenAt());
    Set<String> readable =
        backups.stream().map(entry -> entry.backup().id()).collect(Collectors.toSet());
    return new Inventory(backups, lost(repository, id -> !readable.contains(id)), objects.get());
  }

  private static Entry entry(
      Manifest manifest,
      boolean wasVerified,
      NameFilter stored,
      Map<String, Findings.Kind> recorded) {
    List<String> unusable = new ArrayList<>();
    boolean isIntact = true;
    for (var object : ObjectNames.of(manifest).entrySet()) {
      String name = object.getKey();
      boolean isThere = stored.mayContain(name + " " + object.getValue());
      isIntact &= isThere && recorded.get(name) != Findings.Kind.DAMAGED;
      if ((!isThere || recorded.containsKey(name)) && unusable.size() < NAMES_MAX) {
        unusable.add(name);
      }
    }
    return new Entry(Repository.Summary.of(manifest), wasVerified, unusable, isIntact);
  }

  /// Returns the backups that have a damaged manifest, or data without a manifest although nobody
  /// is making or deleting them. It looks only at those whose ids are `suspect`.
  static List<String> lost(Repository repository, Predicate<String> suspect) throws IOException {
    Set<String> lost = ids(repository, Repository.PARTS);
    lost.removeAll(ids(repository, Repository.RUNNING));
    lost.addAll(ids(repository, Repository.BACKUPS));
    lost.removeIf(suspect.negate());
    if (lost.isEmpty()) {
      return List.of();
    }
    // A backup may have been finished or deleted since the caller has read the manifests.
    PruneMarker.all(repository).forEach(marker -> lost.remove(marker.backup()));
    lost.retainAll(
        Sets.union(ids(repository, Repository.BACKUPS), ids(repository, Repository.PARTS)));
    List<String> unreadable = new ArrayList<>();
    for (String id : lost) {
      if (repository.manifest(Repository.BACKUPS + id).isEmpty()) {
        repository.warnOfDamage(Repository.BACKUPS + id, "No other backup needs it");
        unreadable.add(id);
      }
    }
    return List.copyOf(unreadable);
  }

  private static Set<String> ids(Repository repository, String folder) throws IOException {
    Set<String> ids = new TreeSet<>();
    repository.bucket.forEach(
        folder,
        object -> {
          if (ObjectNames.isOurs(object.name())) {
            ids.add(ObjectNames.backupOf(object.name()));
          }
        });
    return ids;
  }
}
