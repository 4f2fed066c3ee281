package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.AvailableScan;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The backups and the log of one cluster, encrypted in a [Bucket]. docs/reference/formats.md lists
/// its objects.
public final class Repository implements AutoCloseable {
  static final String BACKUPS = "backups/";
  static final String RUNNING = "running/";
  static final String RESTORING = "restoring/";
  static final String TABLES = "tables/";
  static final String PARTS = "parts/";
  static final String LOG = "log/";
  static final String CLUSTER = "cluster";

  /// Matches the object names that backups write: a folder, then the id of a table or backup.
  private static final Pattern OURS =
      Pattern.compile("\\w+/([-0-9a-f]{36}|\\d{8}-\\d{6}-\\p{XDigit}{4}(\\.[-.\\w]+)?)");

  final Bucket bucket;
  final InstantSource clock;
  private final Encryption encryption;

  /// @param uploadedBytes the size without the tables that the repository already had
  /// @param leftOut the AVAILABLE keyspaces that were unreadable, or created during the backup
  /// @param unfinishedRestores see [Replay#unfinishedRestores]
  public record Summary(
      String id,
      Instant takenAt,
      int shards,
      long bytes,
      long uploadedBytes,
      List<String> leftOut,
      List<String> unfinishedRestores) {
    static Summary of(Manifest manifest) {
      long bytes =
          manifest.getCheckpointsList().stream()
                  .flatMap(shard -> shard.getFilesList().stream())
                  .mapToLong(ShardCheckpoint.File::getBytes)
                  .sum()
              + manifest.getScansList().stream().mapToLong(AvailableScan::getBytes).sum();
      return new Summary(
          manifest.getId(),
          Instant.ofEpochMilli(manifest.getTakenAtMs()),
          manifest.getCheckpointsCount(),
          bytes,
          manifest.getUploadedBytes(),
          manifest.getKeyspacesList().stream()
              .filter(keyspace -> SavedAvailable.lacks(manifest, keyspace))
              .map(Keyspace::getName)
              .toList(),
          RestoreMarker.among(manifest.getKeyspacesList()));
    }
  }

  /// @param key at least 32 random characters
  /// @throws BackupException when the repository was made with another key
  public Repository(Bucket bucket, String key) throws IOException {
    this(bucket, key, InstantSource.system());
  }

  Repository(Bucket bucket, String key, InstantSource clock) throws IOException {
    this.bucket = bucket;
    this.clock = clock;
    encryption = new Encryption(key);
    if (bucket
        .get(CLUSTER)
        .filter(sealed -> encryption.decrypt(CLUSTER, sealed).isEmpty())
        .isPresent()) {
      throw new BackupException(
          "this is not the key of %s, or its object '%s' is damaged".formatted(bucket, CLUSTER));
    }
  }

  /// Records this cluster as the owner of an empty repository; throws if another owns it, as logs
  /// must not mix. Writers recheck, as without conditional writes a rival can overwrite the record.
  void claimFor(String clusterId) throws IOException {
    byte[] id = clusterId.getBytes(UTF_8);
    Optional<byte[]> claim = bucket.get(CLUSTER);
    if (claim.isEmpty()) {
      if (objects().isEmpty() && log().isEmpty()) {
        bucket.putIfAbsent(CLUSTER, encryption.encrypt(CLUSTER, id));
      }
      claim = bucket.get(CLUSTER); // another process may have been faster
    }
    if (claim.isEmpty()) {
      throw new BackupException(
          "%s is neither empty nor a repository; choose another directory or prefix"
              .formatted(bucket));
    }
    byte[] owner =
        encryption
            .decrypt(CLUSTER, claim.get())
            .orElseThrow(() ->
                new IOException(
                    "another process has claimed %s with another key, or its object '%s' is damaged"
                        .formatted(bucket, CLUSTER)));
    if (!Arrays.equals(owner, id)) {
      throw new BackupException(
          "%s belongs to another cluster, and nothing was written to it. Choose a new directory or prefix. A new cluster needs its own, even if it was restored from this one"
              .formatted(bucket));
    }
  }

  /// The complete backups, oldest first.
  public List<Summary> list() throws IOException {
    return manifests(BACKUPS).stream().map(Summary::of).toList();
  }

  /// Returns the time that the archived log has reached in all shards; empty without a log.
  public Optional<Instant> logEnd() throws IOException {
    return log().stream()
        .map(SegmentName::completeAtMs)
        .max(Comparator.naturalOrder())
        .map(ms -> Instant.ofEpochMilli(ms - 1));
  }

  List<Manifest> manifests(String folder) throws IOException {
    List<Manifest> all = new ArrayList<>();
    for (String name : names(folder)) {
      if (find(name).orElse(null) instanceof byte[] content) {
        all.add(Manifest.parseFrom(content));
      }
    }
    all.sort(Comparator.comparingLong(Manifest::getTakenAtMs));
    return all;
  }

  /// Returns the manifest of the newest complete backup; an empty one if missing or damaged.
  Manifest previous() throws IOException {
    List<String> all = names(BACKUPS);
    Optional<byte[]> last = all.isEmpty() ? Optional.empty() : readIfWhole(all.getLast());
    return Manifest.parseFrom(last.orElse(new byte[0]));
  }

  boolean hasBackup(String id) throws IOException {
    return bucket.list(BACKUPS).contains(BACKUPS + id);
  }

  /// Returns the object name of a backup's manifest, or throws if there is no such backup.
  String existing(String id) throws IOException {
    if (!hasBackup(id)) {
      throw new BackupException("%s has no backup '%s'; see: kv backup list".formatted(bucket, id));
    }
    return BACKUPS + id;
  }

  List<SegmentName> log() throws IOException {
    return bucket.list(LOG).stream().flatMap(name -> SegmentName.parse(name).stream()).toList();
  }

  Segment segment(SegmentName name) throws IOException {
    return Segment.parseFrom(read(name.toString()));
  }

  static String nameOf(String backup, ShardCheckpoint shard, ShardCheckpoint.File file) {
    return file.getTable().isEmpty()
        ? PARTS + backup + "." + shard.getArc().getShard() + "." + file.getName()
        : TABLES + file.getTable();
  }

  static Set<String> objectsOf(Manifest manifest) {
    Set<String> names = new TreeSet<>(manifest.getSegmentsList());
    manifest.getScansList().forEach(scan -> names.addAll(scan.getPartsList()));
    manifest
        .getCheckpointsList()
        .forEach(shard ->
            shard.getFilesList().forEach(file -> names.add(nameOf(manifest.getId(), shard, file))));
    return names;
  }

  /// Returns the names of all stored tables and other data files of backups, in use or not.
  Set<String> objects() throws IOException {
    Set<String> names = new HashSet<>(names(TABLES));
    names.addAll(names(PARTS));
    return names;
  }

  private List<String> names(String folder) throws IOException {
    return bucket.list(folder).stream().filter(OURS.asMatchPredicate()).toList();
  }

  void write(String name, byte[] content) throws IOException {
    bucket.put(name, encryption.encrypt(name, content));
  }

  /// Encrypts `content` in place and stores it. It must be a filled buffer from [Encryption#room].
  void write(String name, ByteBuffer content) throws IOException {
    bucket.put(name, encryption.encrypt(name, content));
  }

  byte[] read(String name) throws IOException {
    return find(name).orElseThrow(() -> unusable(name, "missing"));
  }

  /// Returns the decrypted content of an object, or empty if it is missing or damaged.
  Optional<byte[]> readIfWhole(String name) throws IOException {
    return bucket.get(name).flatMap(sealed -> encryption.decrypt(name, sealed));
  }

  private Optional<byte[]> find(String name) throws IOException {
    Optional<byte[]> sealed = bucket.get(name);
    if (sealed.isEmpty()) {
      return sealed;
    }
    Optional<byte[]> plain = encryption.decrypt(name, sealed.get());
    if (plain.isEmpty()) { // perhaps only on its way here
      plain = readIfWhole(name);
    }
    return Optional.of(plain.orElseThrow(() -> unusable(name, "damaged")));
  }

  private BackupException unusable(String name, String problem) {
    return new BackupException(
        "the object %s in %s is %s, so what depends on it cannot be restored. Choose another backup with --backup. To get a sound new backup, delete the object and run: kv backup create"
            .formatted(name, bucket, problem));
  }

  @Override
  public void close() {
    bucket.close();
  }
}
