package io.ringhold.backup;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.AvailableScan;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.ScanPart;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.client.Condition;
import io.ringhold.client.Operation;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Versioned;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Rebuilds one moment of a cluster in a scratch directory. When [#of] returns, every object was
/// authentic, the log had no gap, and each shard had the digest of the replica that it came from.
public final class Replay implements AutoCloseable {
  final Repository repository;
  private final Scratch scratch;
  private final Consumer<String> progress;
  final Manifest backup;
  final long atMs;
  private final List<RebuiltShard> shards = new ArrayList<>();

  /// Those that existed at the moment, by name.
  final Map<String, Keyspace> keyspaces = new TreeMap<>();

  /// Which moment to rebuild. With neither of the two, it is the last one that the repository has.
  ///
  /// @param backup null for the last backup before `at`
  /// @param at null for the moment of `backup`
  public record Moment(@Nullable String backup, @Nullable Instant at) {
    public static final Moment LATEST = new Moment(null, null);
  }

  private Replay(
      Repository repository, Moment moment, Path scratchParent, Consumer<String> progress)
      throws IOException {
    this.repository = repository;
    this.progress = progress;
    long askedMs = moment.at() == null ? Long.MAX_VALUE : moment.at().toEpochMilli();
    List<Manifest> candidates =
        moment.backup() == null
            ? repository.manifests(Repository.BACKUPS)
            : List.of(Manifest.parseFrom(repository.read(repository.existing(moment.backup()))));
    backup =
        candidates.reversed().stream()
            .filter(one -> one.getTakenAtMs() <= askedMs)
            .findFirst()
            .orElseThrow(() ->
                new BackupException(
                    "found no backup%s in %s; see: kv backup list"
                        .formatted(
                            moment.at() == null ? "" : " from before " + moment.at(),
                            repository.bucket)));
    long logEndMs =
        moment.equals(Moment.LATEST)
            ? new LogEnd(repository).lastMomentMs(backup.getTakenAtMs())
            : 0;
    atMs = moment.at() == null ? Math.max(backup.getTakenAtMs(), logEndMs) : askedMs;
    scratch = new Scratch(scratchParent);
  }

  /// @param scratchParent needs room for one copy of the data
  public static Replay of(
      Repository repository, Moment moment, Path scratchParent, Consumer<String> progress)
      throws IOException {
    var replay = new Replay(repository, moment, scratchParent, progress);
    try {
      replay.openBackup();
      replay.applyLog();
      return replay;
    } catch (IOException | RuntimeException e) {
      replay.close();
      throw e;
    }
  }

  public String backupId() {
    return backup.getId();
  }

  /// When the backup was taken. AVAILABLE keyspaces are as they were just before.
  public Instant backupAt() {
    return Instant.ofEpochMilli(backup.getTakenAtMs());
  }

  /// The AVAILABLE keyspaces that the backup has.
  public List<String> available() {
    return names(keyspace -> Repository.scanOf(backup, keyspace).isPresent());
  }

  /// The AVAILABLE keyspaces that are newer than the backup, or that it could not read.
  public List<String> leftOut() {
    return names(keyspace -> Repository.lacks(backup, keyspace));
  }

  /// Whether one of those existed when the backup was taken.
  public boolean isIncomplete() {
    return !Collections.disjoint(leftOut(), Repository.Summary.of(backup).leftOut());
  }

  /// The keyspaces `restoring-...` that existed at the moment. With one, some keys were missing or
  /// were about to be replaced. Its name has the id of the backup that was being restored.
  public List<String> unfinishedRestores() {
    return names(RestoreMarker::is);
  }

  private List<String> names(Predicate<Keyspace> which) {
    return keyspaces.values().stream().filter(which).map(Keyspace::getName).toList();
  }

  public Instant at() {
    return Instant.ofEpochMilli(atMs);
  }

  private void openBackup() throws IOException {
    backup.getKeyspacesList().forEach(this::add);
    for (AvailableScan scan : backup.getScansList()) {
      for (String part : scan.getPartsList()) {
        progress.accept("fetching " + part);
        Files.write(local(part), repository.read(part));
      }
    }
    for (ShardCheckpoint checkpoint : backup.getCheckpointsList()) {
      shards.add(new RebuiltShard(download(checkpoint), checkpoint));
    }
    for (String name : backup.getSegmentsList()) {
      Segment segment = Segment.parseFrom(repository.read(name));
      shards.forEach(shard -> shard.applyBeforeDigest(segment));
    }
    for (int shard = 0; shard < shards.size(); shard++) {
      progress.accept("shard %d: comparing its digest".formatted(shard));
      if (!shards.get(shard).digest().equals(backup.getDigests(shard))) {
        throw new BackupException(
            "shard %d of backup %s differs from the replica that it was taken from, so it is not restored. Choose another backup with --backup"
                .formatted(shard, backup.getId()));
      }
    }
    for (String name : backup.getSegmentsList()) {
      var _ = apply(name);
    }
  }

  private Path local(String part) {
    return scratch.directory.resolve(Path.of(part).getFileName());
  }

  private Shard download(ShardCheckpoint checkpoint) throws IOException {
    int shard = checkpoint.getArc().getShard();
    Path directory = Files.createDirectory(scratch.directory.resolve("download"));
    int done = 0;
    for (ShardCheckpoint.File file : checkpoint.getFilesList()) {
      progress.accept(
          "shard %d: fetching file %d of %d".formatted(shard, ++done, checkpoint.getFilesCount()));
      Files.write(
          directory.resolve(Path.of(file.getName()).getFileName()),
          repository.read(Repository.nameOf(backup.getId(), checkpoint, file)));
    }
    scratch.engine.replaceShard("shard-" + shard, directory);
    return scratch.engine.openShard("shard-" + shard);
  }

  private void applyLog() throws IOException {
    List<Keyspace> afterwards = new ArrayList<>();
    for (SegmentName name : repository.log()) {
      if (name.newestAtMs() >= backup.getTakenAtMs() && completeAtMs() <= atMs) {
        progress.accept("applying the log of " + Instant.ofEpochMilli(name.newestAtMs()));
        Segment segment = apply(name.toString());
        if (Math.max(name.newestAtMs(), segment.getKeyspacesAtMs()) <= atMs) {
          keyspaces.clear();
          segment.getKeyspacesList().forEach(this::add);
        } else {
          // Not only the first list: if the shipper's clock is ahead, that one is too old.
          afterwards.addAll(segment.getKeyspacesList());
        }
      }
    }
    afterwards.stream().distinct().filter(this::wasCreatedInTime).forEach(this::add);
    if (completeAtMs() <= atMs) {
      throw new BackupException(
          "%s cannot be restored, because the log after backup %s ends earlier or has a gap. The last moment that can be restored from it is: --to %s"
              .formatted(at(), backup.getId(), Instant.ofEpochMilli(completeAtMs() - 1)));
    }
  }

  private void add(Keyspace keyspace) {
    keyspaces.put(keyspace.getName(), keyspace);
  }

  /// The log lists this keyspace only after the moment. Keys prove that it already existed. An
  /// AVAILABLE keyspace has no keys here; we add it so that it is reported as left out.
  private boolean wasCreatedInTime(Keyspace later) {
    Keyspace known = keyspaces.get(later.getName());
    if (known != null && known.getId() == later.getId()) {
      return false;
    }
    return later.hasAvailable() ? known == null : hasKeys(later);
  }

  private boolean hasKeys(Keyspace keyspace) {
    return shards.stream()
        .anyMatch(shard -> {
          try (Cursor cursor = shard.scan(range(keyspace, ""), atMs)) {
            return cursor.next();
          }
        });
  }

  private static KeyRange range(Keyspace keyspace, String prefix) {
    return KeyRange.prefix(
        Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(keyspace.getId()).array())
            .concat(Bytes.utf8(prefix)));
  }

  interface Puts {
    void add(Operation.Put put) throws InterruptedException;
  }

  /// Makes the puts that restore the keys with a prefix: one for each value.
  void forEach(Keyspace keyspace, String prefix, Puts puts)
      throws IOException, InterruptedException {
    if (keyspace.hasAvailable()) {
      forEachScanned(keyspace, ByteString.copyFromUtf8(prefix), puts);
    } else {
      forEachInShards(keyspace, prefix, puts);
    }
  }

  /// The log has no changes of AVAILABLE keyspaces, so they are as they were at the backup.
  private void forEachScanned(Keyspace keyspace, ByteString prefix, Puts puts)
      throws IOException, InterruptedException {
    for (String part : Repository.scanOf(backup, keyspace).orElseThrow().getPartsList()) {
      for (var entry : ScanPart.parseFrom(Files.readAllBytes(local(part))).getEntriesList()) {
        if (entry.getKey().startsWith(prefix)) {
          for (ByteString value : entry.getValuesList()) {
            puts.add(
                new Operation.Put(
                    entry.getKey().toByteArray(),
                    value.toByteArray(),
                    Condition.NONE,
                    Duration.ZERO));
          }
        }
      }
    }
  }

  /// These puts overwrite nothing.
  private void forEachInShards(Keyspace keyspace, String prefix, Puts puts)
      throws InterruptedException {
    for (RebuiltShard shard : shards) {
      try (Cursor cursor = shard.scan(range(keyspace, prefix), atMs)) {
        while (cursor.next()) {
          Bytes key = cursor.key();
          long leftMs = cursor.expiresAtMs() - repository.clock.millis();
          if (leftMs > 0 && shard.restores(key)) {
            puts.add(
                new Operation.Put(
                    key.slice(Integer.BYTES, key.length()).array(),
                    cursor.value().array(),
                    Condition.IF_ABSENT,
                    Duration.ofMillis(cursor.expiresAtMs() == Versioned.NEVER ? 0 : leftMs)));
          }
        }
      }
    }
  }

  private Segment apply(String name) throws IOException {
    Segment segment = Segment.parseFrom(repository.read(name));
    shards.forEach(shard -> shard.apply(segment, atMs));
    return segment;
  }

  private long completeAtMs() {
    return shards.stream().mapToLong(RebuiltShard::completeAtMs).min().orElseThrow();
  }

  @Override
  public void close() {
    scratch.close();
  }
}
