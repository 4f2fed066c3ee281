package io.ringhold.backup;

import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.DiskFileSystem;
import io.ringhold.storage.io.ReadFile;
import io.ringhold.storage.sstable.TableVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Decides which tables a backup takes over from the previous one, or from an unfinished one.
///
/// An object is reused if the store says the same of it as when the previous backup ended. If it
/// has only the right size, as after a copy of the repository, it is read back first. Otherwise it
/// is uploaded again under the same name, which also repairs the older backups.
final class TableReuse {
  private static final int PIECE_BYTES = 128 << 10;

  private final Repository repository;
  private final Manifest previous;
  private final Set<String> unusable;

  /// The objects that the previous backup has, by the ids of their tables.
  private final Map<String, String> names = new HashMap<>();

  private final Map<String, Long> previousStamps = new HashMap<>();
  private final Map<String, Bucket.Stored> stored = new HashMap<>();

  /// The manifests that keep pruning from the chosen objects.
  private final Set<String> holders = new HashSet<>();

  private final Map<String, Long> reusedStamps = new ConcurrentHashMap<>();

  TableReuse(Repository repository) throws IOException {
    this.repository = repository;
    previous = repository.previous();
    unusable = new Findings(repository).unusable().keySet();
    Iterator<Long> stamps = previous.getStampsList().iterator();
    for (String name : ObjectNames.of(previous).keySet()) {
      if (stamps.hasNext()) {
        previousStamps.put(name, stamps.next());
      }
      if (name.startsWith(Repository.TABLES)) {
        names.put(ObjectNames.tableId(name), name);
      }
    }
  }

  Manifest previous() {
    return previous;
  }

  /// Whether a check of the previous backup has failed, so that its digests prove nothing.
  boolean isPreviousInDoubt() {
    return !Collections.disjoint(ObjectNames.of(previous).keySet(), unusable);
  }

  /// Replaces the id of each table in the manifest by the name of its object.
  void chooseNames(Manifest.Builder manifest) throws IOException {
    List<ShardCheckpoint.File.Builder> tables =
        manifest.getCheckpointsBuilderList().stream()
            .flatMap(shard -> shard.getFilesBuilderList().stream())
            .filter(file -> !file.getTable().isEmpty())
            .toList();
    Set<String> ids =
        tables.stream().map(ShardCheckpoint.File.Builder::getTable).collect(Collectors.toSet());
    if (!Collections.disjoint(ids, names.keySet())) {
      holders.add(Repository.BACKUPS + previous.getId());
    }
    List<String> running = repository.names(Repository.RUNNING);
    repository.bucket.forEach(
        Repository.TABLES,
        object -> {
          String id = ObjectNames.tableId(object.name());
          String uploader = Repository.RUNNING + ObjectNames.backupOf(object.name());
          if (ids.contains(id)
              && running.contains(uploader)
              && names.putIfAbsent(id, object.name()) == null) {
            holders.add(uploader);
          }
          if (object.name().equals(names.get(id))) {
            stored.put(object.name(), object);
          }
        });
    for (ShardCheckpoint.File.Builder table : tables) {
      table.setTable(
          names.get(table.getTable()) instanceof String name
              ? name.substring(Repository.TABLES.length())
              : manifest.getId() + "." + table.getTable());
    }
  }

  /// Throws unless the backups that have the chosen objects still exist. Call it after the names
  /// are in the `running/` object: from then on that protects them (see [Sweep]).
  void requireHolders() throws IOException {
    Set<String> existing = new HashSet<>(repository.names(Repository.RUNNING));
    existing.addAll(repository.names(Repository.BACKUPS));
    if (!existing.containsAll(holders)) {
      throw new IOException("a backup whose tables it would reuse has just ended or been deleted");
    }
  }

  /// Whether the repository has this file of a checkpoint undamaged. Several threads call it.
  boolean canReuse(String name, long bytes) throws IOException {
    if (!(stored.get(name) instanceof Bucket.Stored object)
        || object.bytes() != bytes + Encryption.OVERHEAD
        || unusable.contains(name)
        || !(isUnchanged(object) || isSoundTable(name))) {
      if (names.get(ObjectNames.tableId(name)) instanceof String known && known.equals(name)) {
        repository.warnOfDamage(name, "It is uploaded again");
      }
      return false;
    }
    reusedStamps.put(name, object.stamp());
    return true;
  }

  /// Checks the table's own checksums too, because nodes of 0.3.0 have sent damaged tables.
  private boolean isSoundTable(String name) throws IOException {
    try (var scratch = new ScratchDirectory(Path.of(System.getProperty("java.io.tmpdir")))) {
      Path file = scratch.path.resolve("table");
      repository.download(name, file);
      try (ReadFile table = new DiskFileSystem().open(file);
          InputStream in = Files.newInputStream(file)) {
        var verifier = TableVerifier.of(file, table, UUID.fromString(ObjectNames.tableId(name)));
        for (long left = table.size(); left > 0; left -= PIECE_BYTES) {
          verifier.update(in.readNBytes(PIECE_BYTES));
        }
      }
      return true;
    } catch (DamageException | CorruptFileException _) {
      return false;
    }
  }

  private boolean isUnchanged(Bucket.Stored object) {
    return Objects.equals(previousStamps.get(object.name()), object.stamp());
  }

  void uploaded(String name) throws IOException {
    if (unusable.contains(name)) {
      new Findings(repository).forget(name);
    }
  }

  /// Returns the stamps for a finished manifest, after a last look at each of its objects.
  ///
  /// @param partBytes the sizes of the contents that the manifest lacks
  List<Long> stamps(Manifest whole, Map<String, Integer> partBytes) throws IOException {
    SortedMap<String, Long> sizes = ObjectNames.of(whole);
    partBytes.forEach((name, bytes) -> sizes.replace(name, (long) bytes + Encryption.OVERHEAD));
    Map<String, Bucket.Stored> now = repository.describe(sizes.keySet());
    Set<String> recorded = new Findings(repository).unusable().keySet();
    List<Long> stamps = new ArrayList<>();
    for (var expected : sizes.entrySet()) {
      String name = expected.getKey();
      if (!(now.get(name) instanceof Bucket.Stored object)
          || object.bytes() != expected.getValue()
          || object.stamp() != reusedStamps.getOrDefault(name, object.stamp())
          || recorded.contains(name)) {
        throw new IOException(
            "the object %s in %s was lost or changed".formatted(name, repository.bucket));
      }
      stamps.add(object.stamp());
    }
    return stamps;
  }
}
