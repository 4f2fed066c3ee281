package io.ringhold.backup;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Marks a restore as unfinished, both in the target cluster and in the repository.
///
/// In the cluster it is a keyspace, which lets the same restore run again over its own keys, and
/// holds its [InstallRecord]s. In the repository it is an object, because [Retention] may run for
/// another cluster.
record RestoreMarker(String backup, String hash) {
  private static final String PREFIX = "restoring-";
  private static final Pattern KEYSPACE = Pattern.compile(PREFIX + "\\d{8}-.*-\\p{XDigit}{8}");

  /// How long a marker in the repository blocks pruning, so an abandoned restore frees the log.
  private static final Duration OBJECT_LIFE = Duration.ofDays(7);

  static RestoreMarker of(Replay replay, Restore.Selection selection) {
    int hash =
        Objects.hash(
            replay.atMs,
            selection.keyspace(),
            selection.into(),
            selection.prefix(),
            selection.replaces());
    return new RestoreMarker(replay.backupId(), HexFormat.of().toHexDigits(hash));
  }

  String keyspace() {
    return PREFIX + backup + "-" + hash;
  }

  static boolean is(Keyspace keyspace) {
    return KEYSPACE.matcher(keyspace.getName()).matches();
  }

  static List<String> among(Collection<Keyspace> keyspaces) {
    return keyspaces.stream().filter(RestoreMarker::is).map(Keyspace::getName).toList();
  }

  /// Marks the backup as in use, so that it is not pruned. Warns and returns false if that is not
  /// possible: with read-only access, or because pruning has chosen the backup already.
  boolean protect(Repository repository, String clusterId, Consumer<String> warnings)
      throws IOException {
    var content = Manifest.newBuilder().setId(id(clusterId));
    try {
      repository.write(
          Repository.RESTORING + content.getId(),
          content.setTakenAtMs(repository.clock.millis()).build().toByteArray());
    } catch (IOException e) {
      warnings.accept(unprotected(e.getMessage()));
      return false;
    }
    boolean isLeaving =
        PruneMarker.all(repository).stream()
            .anyMatch(marker ->
                marker.backup().equals(backup) && marker.counts(repository.clock.millis()));
    requireBackup(repository, backup);
    if (isLeaving) {
      warnings.accept(unprotected("a command has begun to delete it"));
    }
    return !isLeaving;
  }

  private String unprotected(@Nullable String cause) {
    return "backup %s is not protected from deletion. Keep it until this restore has finished. The cause: %s"
        .formatted(backup, cause);
  }

  static void requireBackup(Repository repository, String id) throws IOException {
    if (!repository.hasBackup(id)) {
      throw new BackupException(
          "backup %s has just been deleted, so nothing was changed. Choose another one; see: kv backup list"
              .formatted(id));
    }
  }

  void delete(Repository repository, String clusterId) throws IOException {
    repository.bucket.delete(Repository.RESTORING + id(clusterId));
  }

  private String id(String clusterId) {
    return backup + "." + hash + "." + clusterId;
  }

  /// Returns the ids of the backups that unfinished restores need. Marker keyspaces in the newest
  /// backup count too, in case a restore could not write its object, or the object has expired.
  static Set<String> neededBackups(Repository repository) throws IOException {
    Set<String> needed = new HashSet<>();
    for (String name : repository.names(Repository.RESTORING)) {
      if (!hasExpired(name, repository)) {
        needed.add(ObjectNames.backupOf(name));
      }
    }
    among(repository.previous().getKeyspacesList())
        .forEach(name -> needed.add(name.substring(PREFIX.length(), name.lastIndexOf('-'))));
    return needed;
  }

  static List<String> expiredObjects(Repository repository) throws IOException {
    List<String> expired = new ArrayList<>();
    for (String name : repository.names(Repository.RESTORING)) {
      if (hasExpired(name, repository)) {
        expired.add(name);
      }
    }
    return expired;
  }

  /// A damaged object never expires, because its restore may still run.
  private static boolean hasExpired(String name, Repository repository) throws IOException {
    return repository
        .manifest(name)
        .filter(
            object -> repository.clock.millis() - object.getTakenAtMs() >= OBJECT_LIFE.toMillis())
        .isPresent();
  }
}
