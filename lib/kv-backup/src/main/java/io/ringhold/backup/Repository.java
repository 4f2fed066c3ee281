package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.AvailableScan;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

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

  final Bucket bucket;
  final InstantSource clock;
  private final Encryption encryption;
  private final Consumer<String> warnings;
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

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

  public Repository(Bucket bucket, String key) throws IOException {
    this(bucket, key, InstantSource.system(), _ -> {});
  }

  Repository(Bucket bucket, String key, InstantSource clock) throws IOException {
    this(bucket, key, clock, _ -> {});
  }

  /// @param key at least 32 random characters
  /// @param warnings hears once of each damaged object that the work can do without
  /// @throws BackupException when the repository has another key
  public Repository(Bucket bucket, String key, InstantSource clock, Consumer<String> warnings)
      throws IOException {
    this.bucket = bucket;
    this.clock = clock;
    this.warnings = warnings;
    var keys = new KeyFiles(bucket);
    encryption = keys.open(key);
    keys.unusable(encryption)
        .forEach(name -> warnOfDamage(name, "The next backup writes it again"));
    if (readIfWhole(CLUSTER).isEmpty()) {
      requireKeyWithoutClaim();
    }
  }

  /// Other objects must prove the key. With a wrong one, pruning would take all of them for
  /// damaged.
  private void requireKeyWithoutClaim() throws IOException {
    List<String> proofs = new ArrayList<>(names(BACKUPS).reversed().stream().limit(3).toList());
    if (proofs.isEmpty() && bucket.get(CLUSTER).isEmpty()) {
      return; // The repository is new.
    }
    proofs.addAll(List.of(LogEndMarker.NAME, CLUSTER));
    for (String name : proofs) {
      if (encryption.keyNumber() > 1 || readIfWhole(name).isPresent()) {
        if (readIfWhole(CLUSTER).isEmpty()) { // Another process may just have claimed it.
          warnOfDamage(CLUSTER, "No restore needs it");
        }
        return;
      }
    }
    throw new BackupException(
        "this is not the key of %s, or its object '%s' is damaged".formatted(bucket, CLUSTER));
  }

  /// Replaces the key that opens the repository and encrypts new objects. The others stay as they
  /// are. This instance cannot be used afterwards.
  public void changeKey(String newKey) throws IOException {
    String owner =
        owner()
            .orElseThrow(() ->
                new BackupException(
                    "%s is no repository, so nothing was changed".formatted(bucket)));
    try {
      Encryption next = new KeyFiles(bucket).change(encryption, newKey);
      // This stops the processes of 0.3.0 that still write with the old key.
      bucket.put(CLUSTER, next.encrypt(CLUSTER, owner.getBytes(UTF_8)));
    } catch (IOException e) {
      throw new IOException(
          "the key may have been changed or not. No data is lost. Keep both keys, and see with kv backup list which one opens the repository. The cause: "
              + e.getMessage(),
          e);
    }
  }

  Optional<String> owner() throws IOException {
    Optional<String> claim = readIfWhole(CLUSTER).map(id -> new String(id, UTF_8));
    return claim.isPresent()
        ? claim
        : Optional.of(previous().getClusterId()).filter(id -> !id.isEmpty());
  }

  /// Records this cluster as the owner of an empty repository; throws if another owns it, as logs
  /// must not mix. Writers recheck, as without conditional writes a rival can overwrite the record.
  void claimFor(String clusterId) throws IOException {
    byte[] id = clusterId.getBytes(UTF_8);
    requirePresentKey();
    if (readIfWhole(CLUSTER).filter(owner -> Arrays.equals(owner, id)).isPresent()) {
      return;
    }
    if (isEmpty()) {
      bucket.putIfAbsent(CLUSTER, encryption.encrypt(CLUSTER, id));
    }
    String owner = // another process may have been faster
        owner()
            .orElseThrow(() ->
                new BackupException(
                    "%s is neither empty nor a repository with this key, so nothing was written to it. Choose another directory or prefix"
                        .formatted(bucket)));
    if (!owner.equals(clusterId)) {
      throw new BackupException(
          "%s belongs to another cluster, and nothing was written to it. Choose a new directory or prefix. A new cluster needs its own, even if it was restored from this one"
              .formatted(bucket));
    }
    if (readIfWhole(CLUSTER).isEmpty()) {
      write(CLUSTER, id);
    }
  }

  private boolean isEmpty() throws IOException {
    var found = new AtomicBoolean();
    forEachObject(_ -> found.set(true));
    return !found.get() && log().isEmpty();
  }

  /// Writes a lost copy of the earlier keys again.
  void repairKeys() throws IOException {
    new KeyFiles(bucket).repair(encryption);
  }

  private void requirePresentKey() throws IOException {
    if (new KeyFiles(bucket).presentNumber() > encryption.keyNumber()) {
      throw new BackupException(
          "the key of %s has just been changed, so the work has stopped. Run the command again with the new key"
              .formatted(bucket));
    }
  }

  /// The complete backups whose manifests can be read, oldest first.
  public List<Summary> list() throws IOException {
    return summarize(names(BACKUPS), Summary::of, Summary::takenAt);
  }

  /// Reads manifests one at a time, because each can have megabytes, and sorts their summaries.
  <T> List<T> summarize(
      List<String> names, Function<Manifest, T> summary, Function<T, Instant> time)
      throws IOException {
    List<T> all = new ArrayList<>();
    for (String name : names) {
      manifest(name).map(summary).ifPresent(all::add);
    }
    all.sort(Comparator.comparing(time));
    return all;
  }

  /// Returns a manifest, or empty if it is gone. It is also empty, with a warning, if it is
  /// damaged.
  Optional<Manifest> manifest(String name) throws IOException {
    try {
      Optional<byte[]> content = find(name);
      return content.isEmpty() ? Optional.empty() : Optional.of(Manifest.parseFrom(content.get()));
    } catch (DamageException _) {
      warnOfDamage(name, "No other backup needs it");
      return Optional.empty();
    }
  }

  /// Returns the manifest of the newest complete backup that can be read, or an empty one.
  Manifest previous() throws IOException {
    for (String name : names(BACKUPS).reversed()) {
      if (manifest(name).orElse(null) instanceof Manifest newest) {
        return newest;
      }
    }
    return Manifest.getDefaultInstance();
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

  /// Returns the time that the archived log has reached in all shards; empty without a log.
  public Optional<Instant> logEnd() throws IOException {
    return log().stream()
        .map(SegmentName::completeAtMs)
        .max(Comparator.naturalOrder())
        .map(ms -> Instant.ofEpochMilli(ms - 1));
  }

  List<SegmentName> log() throws IOException {
    return bucket.list(LOG).stream().flatMap(name -> SegmentName.parse(name).stream()).toList();
  }

  Segment segment(SegmentName name) throws IOException {
    return Segment.parseFrom(read(name.toString()));
  }

  /// Returns a segment, or else empty. Then it warns, and records the damage for `follow`.
  Optional<Segment> segmentIfWhole(SegmentName name) throws IOException {
    try {
      return Optional.of(segment(name));
    } catch (DamageException e) {
      warnOfDamage(name.toString(), "Moments that need it cannot be restored");
      new Findings(this).record(e);
      return Optional.empty();
    }
  }

  /// Visits all stored tables and other data files of backups, in use or not.
  void forEachObject(Bucket.Visitor visitor) throws IOException {
    for (String folder : List.of(TABLES, PARTS)) {
      bucket.forEach(
          folder,
          object -> {
            if (ObjectNames.isOurs(object.name())) {
              visitor.visit(object);
            }
          });
    }
  }

  /// Returns what the store says of those of these data files that it has.
  Map<String, Bucket.Stored> describe(Set<String> names) throws IOException {
    Map<String, Bucket.Stored> found = new HashMap<>();
    forEachObject(object -> {
      if (names.contains(object.name())) {
        found.put(object.name(), object);
      }
    });
    return found;
  }

  List<String> names(String folder) throws IOException {
    return bucket.list(folder).stream().filter(ObjectNames::isOurs).toList();
  }

  void write(String name, byte[] content) throws IOException {
    bucket.put(name, encryption.encrypt(name, content));
  }

  void write(String name, Bucket.Content content) throws IOException {
    bucket.put(name, out -> encryption.encrypt(name, content, out));
  }

  /// Writes an object of which only the name counts. That works on a full volume too, because an
  /// empty file needs no block.
  void mark(String name) throws IOException {
    bucket.put(name, new byte[0]);
  }

  byte[] read(String name) throws IOException {
    return find(name).orElseThrow(() -> DamageException.of(bucket, name, "missing"));
  }

  /// Returns the decrypted content of an object, or empty if it is missing or damaged.
  Optional<byte[]> readIfWhole(String name) throws IOException {
    return get(name, in -> encryption.decrypt(name, in.readAllBytes())).flatMap(plain -> plain);
  }

  /// Returns empty if the object is missing, and an empty result if it cannot be read.
  private <T> Optional<Optional<T>> get(String name, Bucket.Reader<Optional<T>> decrypt)
      throws IOException {
    try {
      return bucket.get(name, decrypt);
    } catch (Bucket.Unreadable _) {
      return Optional.of(Optional.empty());
    }
  }

  private Optional<byte[]> find(String name) throws IOException {
    return fetch(name, in -> encryption.decrypt(name, in.readAllBytes()));
  }

  /// Decrypts an object of any size into a file. If this throws, the file must not be used.
  void download(String name, Path file) throws IOException {
    Bucket.Reader<Optional<Path>> decrypt =
        in -> {
          try (var out = Files.newOutputStream(file)) {
            return encryption.decrypt(name, in, out) ? Optional.of(file) : Optional.empty();
          }
        };
    var _ = fetch(name, decrypt).orElseThrow(() -> DamageException.of(bucket, name, "missing"));
  }

  /// Downloads an object only to tell whether it is there and undamaged.
  boolean isWhole(String name) throws IOException {
    try {
      return bucket
          .get(name, in -> encryption.decrypt(name, in, OutputStream.nullOutputStream()))
          .orElse(false);
    } catch (Bucket.Unreadable _) {
      return false;
    }
  }

  /// Returns what `decrypt` makes of an object, or empty if it is missing.
  ///
  /// @throws DamageException if `decrypt` returns empty twice. Once can be the network's fault
  private <T> Optional<T> fetch(String name, Bucket.Reader<Optional<T>> decrypt)
      throws IOException {
    for (int attempt = 1; attempt <= 2; attempt++) {
      Optional<Optional<T>> found = get(name, decrypt);
      if (found.isEmpty() || found.get().isPresent()) {
        return found.flatMap(plain -> plain);
      }
    }
    requirePresentKey();
    throw DamageException.of(bucket, name, "damaged");
  }

  void warnOfDamage(String name, String meaning) {
    warn("the object %s in %s is damaged or missing. %s".formatted(name, bucket, meaning));
  }

  void warn(String warning) {
    if (warned.add(warning)) {
      warnings.accept(warning);
    }
  }

  @Override
  public void close() {
    bucket.close();
  }
}
