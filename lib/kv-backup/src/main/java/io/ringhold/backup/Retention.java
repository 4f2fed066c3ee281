package io.ringhold.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Chooses old backups and deletes them. [Sweep] then deletes the data that nobody needs any more.
///
/// It takes no lock. It writes a [PruneMarker] for a backup and then looks for a [RestoreMarker],
/// and a restore does the reverse, so at least one of the two sees the other.
public final class Retention {
  private final Repository repository;
  private final Consumer<String> warnings;
  private final long beganAtMs;

  private Retention(Repository repository, Consumer<String> warnings) {
    this.repository = repository;
    this.warnings = warnings;
    beganAtMs = repository.clock.millis();
  }

  /// Deletes old backups, and returns their ids. It keeps the `newest` latest ones that are sound,
  /// the last one that is known to be good, and those that an unfinished restore needs.
  ///
  /// @param window also keeps the backups that are needed to restore any moment in this period
  ///   before the latest backup, including the last one from before the period
  public static List<String> keep(
      Repository repository, int newest, Duration window, Consumer<String> warnings)
      throws IOException {
    return keep(repository, newest, window, _ -> {}, warnings);
  }

  public static List<String> keep(
      Repository repository,
      int newest,
      Duration window,
      Consumer<String> progress,
      Consumer<String> warnings)
      throws IOException {
    try {
      return new Retention(repository, warnings).keep(newest, window, progress);
    } catch (IOException e) {
      throw unfinished(e);
    }
  }

  private List<String> keep(int newest, Duration window, Consumer<String> progress)
      throws IOException {
    Inventory inventory = Inventory.of(repository);
    for (Inventory.Entry entry : inventory.backups()) {
      if (!entry.unusable().isEmpty()) {
        warnings.accept(
            "backup %s does not count as one to keep, because its object %s is damaged or missing"
                .formatted(entry.backup().id(), entry.unusable().getFirst()));
      }
    }
    List<String> old = old(inventory, new Findings(repository).verified(), newest, window);
    mark(old);
    Set<String> restoring = RestoreMarker.neededBackups(repository);
    Set<String> good = new LastGoodBackup(repository, beganAtMs, progress).among(inventory, old);
    Set<String> withoutLog = new HashSet<>();
    List<String> deleted = new ArrayList<>();
    for (String id : old) {
      if (restoring.contains(id)) {
        warnings.accept(keptForRestore(id));
      } else if (good.contains(id)) {
        warnings.accept(
            "backup %s is kept, without its log, until a newer one has passed kv backup verify"
                .formatted(id));
        withoutLog.add(id);
      } else {
        deleted.add(id);
        continue;
      }
      unmark(id);
    }
    delete(deleted, withoutLog);
    return deleted;
  }

  /// Returns the backups before those that are to be kept, newest first.
  private static List<String> old(
      Inventory inventory, Set<String> verified, int newest, Duration window) {
    List<String> old = new ArrayList<>();
    int sound = 0;
    Duration covered = Duration.ZERO;
    String oldestKept = "";
    boolean keepsVerified = false;
    for (Inventory.Entry entry : inventory.backups().reversed()) {
      if (sound >= newest && covered.compareTo(window) >= 0) {
        old.add(entry.backup().id());
      } else if (entry.isSound()) {
        sound++;
        keepsVerified |= entry.wasVerified();
        covered =
            Duration.between(
                entry.backup().takenAt(), inventory.backups().getLast().backup().takenAt());
        oldestKept = entry.backup().id();
      }
    }
    for (String id : inventory.lost()) {
      // A manifest that cannot be read today may be readable tomorrow.
      if (id.compareTo(oldestKept) < 0 && (keepsVerified || !verified.contains(id))) {
        old.add(id);
      }
    }
    return old;
  }

  private static String keptForRestore(String id) {
    return "backup %s is kept, because a restore from it is unfinished. Finish the restore, or give it up with: kv backup delete REPOSITORY %s --force"
        .formatted(id, id);
  }

  /// Deletes the backups with these ids. Unless `force` is set, it throws a [BackupException] if an
  /// unfinished restore needs one of them.
  public static void delete(
      Repository repository, List<String> ids, boolean force, Consumer<String> warnings)
      throws IOException {
    for (String id : ids) {
      // This comes before anything is written to a mistyped location.
      if (!repository.hasBackup(id) && Inventory.lost(repository, id::equals).isEmpty()) {
        var _ = repository.existing(id);
      }
    }
    try {
      new Retention(repository, warnings).delete(ids, force);
    } catch (IOException e) {
      throw unfinished(e);
    }
  }

  private void delete(List<String> ids, boolean force) throws IOException {
    mark(ids);
    Set<String> restoring = force ? Set.of() : RestoreMarker.neededBackups(repository);
    if (ids.stream().filter(restoring::contains).findFirst().orElse(null)
        instanceof String needed) {
      for (String id : ids) {
        unmark(id);
      }
      throw new BackupException("nothing was deleted: " + keptForRestore(needed));
    }
    delete(ids, Set.of());
  }

  private void delete(List<String> ids, Set<String> withoutLog) throws IOException {
    for (String id : ids) {
      repository.bucket.delete(Repository.BACKUPS + id);
    }
    new Sweep(repository, warnings).run(withoutLog);
  }

  private void mark(List<String> ids) throws IOException {
    for (String id : ids) {
      repository.mark(new PruneMarker(beganAtMs, id).name());
    }
  }

  private void unmark(String id) throws IOException {
    repository.bucket.delete(new PruneMarker(beganAtMs, id).name());
  }

  private static IOException unfinished(IOException cause) {
    return new IOException(
        "not all that is old was deleted. The backups that kv backup list shows are whole, and the next run continues. The cause: "
            + cause.getMessage(),
        cause);
  }
}
