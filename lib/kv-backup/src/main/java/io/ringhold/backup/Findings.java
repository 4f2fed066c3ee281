package io.ringhold.backup;

import com.google.common.collect.Iterables;
import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What `verify` and restores have found out about a repository, stored in it. Backups replace the
/// objects that are recorded as unusable, and pruning spares the last backup that was verified.
record Findings(Repository repository) {
  static final String VERIFIED = "verified/";

  /// The most objects that one failure records. If more are bad, the next `verify` finds them.
  private static final int RECORDS_MAX = 10_000;

  /// Why an object is unusable. Each kind has a folder, with an empty object for each finding.
  enum Kind {
    /// It is missing, or is not what was stored.
    DAMAGED("damaged/"),

    /// It is what was stored, but belongs to a shard that differs from its replica. A later backup
    /// that shares it can pass its own check, because that covers only newer values.
    MISMATCHED("mismatched/");

    private final String folder;

    Kind(String folder) {
      this.folder = folder;
    }

    private String recordOf(String object) {
      return folder + object.replace('/', '.');
    }
  }

  /// Records a failure. It only warns if that is not possible, as with read-only access.
  void record(DamageException failure) {
    try {
      for (var found : Iterables.limit(failure.objects.entrySet(), RECORDS_MAX)) {
        repository.mark(found.getValue().recordOf(found.getKey()));
      }
    } catch (IOException e) {
      repository.warn(
          "the damage could not be recorded, so new backups may share it. Run kv backup verify with the right to write. The cause: "
              + e.getMessage());
    }
  }

  /// Returns the names of the objects that are recorded as unusable.
  Map<String, Kind> unusable() throws IOException {
    Map<String, Kind> objects = new TreeMap<>();
    for (Kind kind : Kind.values()) {
      for (String name : repository.bucket.list(kind.folder)) {
        objects.put(name.substring(kind.folder.length()).replaceFirst("\\.", "/"), kind);
      }
    }
    return objects;
  }

  /// Deletes the records of an object that was replaced or deleted.
  void forget(String object) throws IOException {
    for (Kind kind : Kind.values()) {
      repository.bucket.delete(kind.recordOf(object));
    }
  }

  /// Records that a backup has passed `verify`, or warns if that is not possible.
  void recordVerified(Manifest backup) {
    Set<String> objects = ObjectNames.of(backup).keySet();
    boolean coversAllKeys =
        backup.getCheckpointsList().stream().allMatch(shard -> shard.getDigestAfterVersion() == 0);
    try {
      for (var old : unusable().entrySet()) {
        if (objects.contains(old.getKey()) && (old.getValue() == Kind.DAMAGED || coversAllKeys)) {
          forget(old.getKey());
        }
      }
      repository.mark(VERIFIED + backup.getId());
    } catch (IOException e) {
      repository.warn(
          "the result could not be recorded, so --keep does not know that backup %s is good. The cause: %s"
              .formatted(backup.getId(), e.getMessage()));
    }
  }

  Set<String> verified() throws IOException {
    return repository.names(VERIFIED).stream()
        .map(ObjectNames::backupOf)
        .collect(Collectors.toSet());
  }
}
