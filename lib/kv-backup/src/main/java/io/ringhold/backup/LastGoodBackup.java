package io.ringhold.backup;

import com.google.common.collect.Sets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Makes sure that pruning deletes a verified backup only if another one that is good stays.
///
/// An object can decay after it was verified, without a sign in the store. So this reads those
/// objects of the staying backup that the leaving ones lack. Damage to the others harms both alike.
///
/// @param pruneAtMs the time in the caller's own [PruneMarker]s, which it has written already
record LastGoodBackup(Repository repository, long pruneAtMs, Consumer<String> progress) {
  private static final int READS_AT_ONCE = 4;

  /// Returns those of the `old` backups that must stay.
  Set<String> among(Inventory inventory, List<String> old) throws IOException {
    // These may be spared, but no other backup goes because of them.
    Set<String> unreliable = new HashSet<>();
    PruneMarker.all(repository).stream()
        .filter(marker -> marker.atMs() != pruneAtMs && marker.counts(pruneAtMs))
        .forEach(marker -> unreliable.add(marker.backup()));
    inventory.backups().stream()
        .filter(entry -> !entry.isSound())
        .forEach(entry -> unreliable.add(entry.backup().id()));
    Set<String> verified = new Findings(repository).verified();
    List<String> good =
        inventory.backups().stream()
            .filter(entry -> entry.isIntact() && entry.backup().leftOut().isEmpty())
            .filter(entry -> verified.contains(entry.backup().id()))
            .map(entry -> entry.backup().id())
            .toList();
    List<String> leaving = new ArrayList<>(good.reversed().stream().filter(old::contains).toList());
    // The oldest one that stays anyway comes first, because it shares the most with the others.
    List<String> candidates =
        Stream.concat(good.stream().filter(id -> !old.contains(id)), leaving.stream()).toList();
    Set<String> spared = new HashSet<>();
    for (String id : candidates) {
      if (leaving.remove(id)) {
        spared.add(id);
      }
      if (leaving.isEmpty() || (!unreliable.contains(id) && canReplace(id, leaving))) {
        break;
      }
    }
    return spared;
  }

  private boolean canReplace(String id, List<String> leaving) throws IOException {
    Set<String> objects = objectsOf(id);
    Set<String> shared = new HashSet<>(objects);
    for (String other : leaving) {
      shared.retainAll(objectsOf(other));
    }
    List<String> own = List.copyOf(Sets.difference(objects, shared));
    try (var reads = new OrderedPrefetcher<>(own, READS_AT_ONCE, repository::isWhole)) {
      for (int i = 0; i < own.size(); i++) {
        progress.accept(
            "before older backups are deleted, checking object %d of %d of backup %s"
                .formatted(i + 1, own.size(), id));
        if (!reads.next()) {
          repository.warnOfDamage(own.get(i), "Backup %s cannot be restored".formatted(id));
          new Findings(repository)
              .record(DamageException.of(repository.bucket, own.get(i), "damaged"));
          return false;
        }
      }
    }
    return !objects.isEmpty();
  }

  /// Returns no objects if the manifest has just been deleted or damaged.
  private Set<String> objectsOf(String id) throws IOException {
    return repository
        .manifest(Repository.BACKUPS + id)
        .<Set<String>>map(manifest -> ObjectNames.of(manifest).keySet())
        .orElse(Set.of());
  }
}
