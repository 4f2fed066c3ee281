package io.ringhold.server.transfer;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.time.PeriodicRunner;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.CheckpointDirectory;
import io.ringhold.storage.Shard;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Creates and serves checkpoints for other nodes and for backups. Each is a hard-linked copy of a
/// shard's store, and is kept while it has readers.
///
/// While one is kept, and for a while after, the shard's log is kept from its index on, so that its
/// reader can continue from the log and needs no second checkpoint.
///
/// A copy can go on only from the checkpoint that it began with. So a checkpoint for another node
/// outlasts a restart of this node, and a silence of its reader.
public final class CheckpointProvider implements AutoCloseable {
  private static final Logger LOG = System.getLogger(CheckpointProvider.class.getName());

  /// A checkpoint unused for this long is deleted, unless another node may still resume its copy.
  private static final Duration IDLE_AFTER = Duration.ofSeconds(60);

  /// A checkpoint for another node is deleted at the latest when nobody has used it for this long.
  private static final Duration SILENCE_MAX = Duration.ofMinutes(10);

  /// The placeholder store name of backup checkpoints. No shard has it, so they retain no Raft log.
  private static final String BACKUP = "backup";

  /// Matches `STORE_GROUP_ID`, the directory name of a checkpoint that was made for another node.
  private static final Pattern DIRECTORY =
      Pattern.compile("([a-z0-9-]+)_([0-9a-f-]{36})_([0-9a-f-]{36})");

  private static final Duration SWEEP_EVERY = Duration.ofSeconds(10);

  private final Path root;
  private final TransferRateLimiter limiter;
  private final CopySpace space;
  private final Logs logs;
  private final LongSupplier nanos;
  private final Maker maker;
  private final Map<String, KeptCheckpoint> kept = new ConcurrentHashMap<>();

  /// Why the latest checkpoints were taken from their readers, by id. A reader may ask much later.
  private final Cache<String, String> revoked =
      CacheBuilder.newBuilder().maximumSize(1_000).build();

  private final LongAdder bytesSent = new LongAdder();
  private final PeriodicRunner timer = new PeriodicRunner(Thread.ofVirtual().name("checkpoints"));

  /// Creates a checkpoint of a store. Tests replace it to create faulty ones.
  public interface Maker {
    /// The real implementation, which flushes the memtable and then takes the checkpoint.
    Maker HONEST =
        (store, flush, target) -> {
          flush.run();
          store.checkpoint(target);
        };

    void make(Shard store, Runnable flush, Path target);
  }

  /// What the provider needs to know of this node's Raft logs.
  public interface Logs {
    /// Whether a store's Raft log no longer has the entries that follow a checkpoint at `index`.
    boolean isCutPast(String store, long index);
  }

  /// @param root a directory of its own on the stores' file system. The checkpoints that a former
  ///   process made for other nodes are kept, unless the disk is short of room
  public CheckpointProvider(
      Path root,
      TransferRateLimiter limiter,
      CopySpace space,
      Logs logs,
      LongSupplier nanos,
      Maker maker)
      throws IOException {
    this.root = root;
    this.limiter = limiter;
    this.space = space;
    this.logs = logs;
    this.nanos = nanos;
    this.maker = maker;
    boolean isShort = space.isShort();
    // The directory itself stays, because a full disk may have no room to create it again.
    for (Path leftover : DirectoryTrees.children(Files.createDirectories(root))) {
      if (!isShort && reopen(leftover) instanceof KeptCheckpoint one) {
        // A reader that has all files by now reads none again, and still needs the log.
        one.wasReadToEnd = true;
        kept.put(one.id, one);
      } else {
        DirectoryTrees.delete(leftover);
      }
    }
    timer.every(SWEEP_EVERY, this::sweep);
  }

  /// Reopens a checkpoint that a former process left. Returns null if it is torn, or belongs to a
  /// backup or to an older build.
  private @Nullable KeptCheckpoint reopen(Path directory) {
    Matcher name = DIRECTORY.matcher(directory.getFileName().toString());
    try {
      return name.matches()
          ? new KeptCheckpoint(
              name.group(3),
              name.group(1),
              UUID.fromString(name.group(2)),
              CheckpointDirectory.openOrDelete(new DiskFileSystem(), directory),
              null,
              nanos)
          : null;
    } catch (IOException | StorageException | IllegalArgumentException e) {
      LOG.log(Level.INFO, "an incomplete checkpoint is deleted: {0}", Causes.message(e));
      return null;
    }
  }

  /// Adds `reader` to the store's oldest checkpoint at or after log index `indexMin`, so a resumed
  /// copy finds the same files. Returns its id, or null if there is none. One that was unused for a
  /// minute must be exactly at `indexMin`, as a new reader would have much of the log to replay.
  public synchronized @Nullable String existing(String store, long indexMin, String reader) {
    KeptCheckpoint found =
        kept.values().stream()
            .filter(one -> one.store.equals(store) && !one.deleted)
            .filter(one ->
                one.index() == indexMin || (one.index() > indexMin && !one.isUnusedFor(IDLE_AFTER)))
            .min(Comparator.comparingLong(KeptCheckpoint::index))
            .orElse(null);
    if (found == null) {
      return null;
    }
    found.readers.add(reader);
    found.touch();
    return found.id;
  }

  /// Flushes a store with `flush`, makes a checkpoint of it for another node, and returns its id.
  public String open(String storeName, UUID group, Shard store, Runnable flush, String reader)
      throws IOException {
    String id = UUID.randomUUID().toString();
    var directory = make(store, flush, root.resolve(storeName + "_" + group + "_" + id));
    return keep(new KeptCheckpoint(id, storeName, group, directory, store, nanos), reader);
  }

  /// Makes a backup's checkpoint, and returns its id. It retains no Raft log; a restart deletes it.
  public String openForBackup(Shard store, Runnable flush, String reader) throws IOException {
    String id = UUID.randomUUID().toString();
    return keep(
        new KeptCheckpoint(id, BACKUP, null, make(store, flush, root.resolve(id)), store, nanos),
        reader);
  }

  private CheckpointDirectory make(Shard store, Runnable flush, Path directory) throws IOException {
    try {
      maker.make(store, flush, directory);
      return CheckpointDirectory.openOrDelete(new DiskFileSystem(), directory);
    } catch (StorageException.Corruption e) {
      throw new IOException(DamageCheck.run(store, e), e);
    }
  }

  private synchronized String keep(KeptCheckpoint made, String reader) {
    made.readers.add(reader);
    kept.put(made.id, made);
    return made.id;
  }

  /// Returns a checkpoint's file list and log position, and restarts its idle timeout.
  public Checkpoint use(String id) throws IOException {
    KeptCheckpoint one = find(id);
    one.touch();
    return one.directory.contents();
  }

  /// Returns a file's description with its checksum. The first call reads and verifies the file.
  public CheckpointFile describe(String id, Checkpoint.File file) throws IOException {
    KeptCheckpoint one = find(id);
    Integer checksum = one.checksums.get(file.name());
    if (checksum == null) {
      var crc = new CRC32C();
      try (var in = reading(one, file, () -> one.directory.open(file))) {
        while (in.hasNext()) {
          crc.update(reading(one, file, in::next));
        }
      }
      checksum = (int) crc.getValue();
      one.checksums.put(file.name(), checksum);
    }
    one.touch();
    return new CheckpointFile(file.name(), file.table(), file.bytes(), checksum);
  }

  /// @param index the last log index that the checkpoint holds
  /// @param readers the names of the nodes that read it
  public record InUse(String id, long index, Set<String> readers) {}

  /// Returns the checkpoints of a store that are not deleted, each with its readers.
  public synchronized List<InUse> inUse(String store) {
    return kept.values().stream()
        .filter(one -> one.store.equals(store) && !one.deleted)
        .map(one -> new InUse(one.id, one.index(), Set.copyOf(one.readers)))
        .toList();
  }

  /// Sets whether a checkpoint is sent without the speed limit, from its next piece on.
  public void setUrgent(String id, boolean isUrgent) throws IOException {
    find(id).isUrgent = isUrgent;
  }

  /// Streams a checkpoint's file to `pieces`, within the node's rate limit unless it is urgent.
  public void read(String id, String file, CheckpointSource.Pieces pieces)
      throws IOException, InterruptedException {
    KeptCheckpoint one = find(id);
    readUnthrottled(
        id,
        file,
        piece -> {
          if (!one.isUrgent) {
            limiter.acquire(piece.length);
          }
          pieces.take(piece);
        });
  }

  /// Streams a checkpoint's file without the rate limit, as for a backup, which sets its own. For a
  /// damaged file it throws before the last piece.
  public void readUnthrottled(String id, String file, CheckpointSource.Pieces pieces)
      throws IOException, InterruptedException {
    KeptCheckpoint one = find(id);
    List<Checkpoint.File> left =
        one.directory.contents().files().stream()
            .dropWhile(known -> !known.name().equals(file))
            .toList();
    if (left.isEmpty()) {
      throw new IOException("checkpoint %s has no file %s".formatted(id, file));
    }
    SendProgress.Reader reader =
        one.progress.begin(left.stream().mapToLong(Checkpoint.File::bytes).sum());
    boolean isComplete = false;
    Checkpoint.File sent = left.getFirst();
    try (var in = reading(one, sent, () -> one.directory.open(sent))) {
      while (in.hasNext()) {
        byte[] piece = reading(one, sent, in::next);
        pieces.take(piece);
        bytesSent.add(piece.length);
        reader.sent(piece.length);
        one.touch();
      }
      isComplete = true;
      if (left.size() == 1) {
        one.wasReadToEnd = true;
      }
    } finally {
      reader.endFile(isComplete);
    }
  }

  private interface FileRead<T> {
    T run() throws IOException;
  }

  /// Runs a file read. A failure deletes the checkpoint, because its reader would retry for ever.
  /// If the store has the same damaged table, it fails too, so that the replica is rebuilt.
  private <T> T reading(KeptCheckpoint one, Checkpoint.File file, FileRead<T> read)
      throws IOException {
    try {
      return read.run();
    } catch (IOException e) {
      if (!one.deleted) {
        revoke(one.id, DamageCheck.run(one.source, file.name(), e));
      }
      throw gone(one.id);
    }
  }

  /// Deletes a checkpoint although it has readers. Their further calls fail with `reason`.
  void revoke(String id, String reason) {
    revoked.asMap().putIfAbsent(id, reason);
    dropIf(one -> one.id.equals(id));
  }

  /// Removes a reader, and deletes the checkpoint if no reader is left. The Raft log after it is
  /// then still retained for a while, if its last file was read. Unknown ids are ignored.
  public synchronized void close(String id, String reader) {
    KeptCheckpoint one = kept.get(id);
    if (one == null || one.deleted) {
      return;
    }
    // After a restart a reader is unknown until it has opened the checkpoint again.
    one.readers.remove(reader);
    if (one.readers.isEmpty()) {
      one.touch();
      delete(one);
      if (!one.wasReadToEnd) {
        kept.remove(id);
      }
    }
  }

  /// Deletes the checkpoints of a store whose replica is deleted.
  public void drop(String store) {
    dropIf(one -> one.store.equals(store));
  }

  /// Deletes a store's checkpoints from any Raft group but `group`, such as one before a recovery.
  public void dropOtherGroups(String store, UUID group) {
    dropIf(one -> one.store.equals(store) && !group.equals(one.group));
  }

  private synchronized void dropIf(Predicate<KeptCheckpoint> goes) {
    for (KeptCheckpoint one : List.copyOf(kept.values())) {
      if (goes.test(one)) {
        kept.remove(one.id);
        delete(one);
      }
    }
  }

  /// Returns the log indexes after which a store's Raft log must be kept, one for each current or
  /// recently closed checkpoint.
  public List<LogHold> holds(String store) {
    return kept.values().stream()
        .filter(one -> one.store.equals(store))
        .map(one -> new LogHold(one.index(), one.progress.remaining()))
        .toList();
  }

  public long bytesSent() {
    return bytesSent.sum();
  }

  private KeptCheckpoint find(String id) throws IOException {
    KeptCheckpoint one = kept.get(id);
    if (one == null || one.deleted) {
      throw gone(id);
    }
    return one;
  }

  /// Returns the error for a checkpoint that is not kept, with the reason if it was revoked.
  public IOException gone(String id) {
    return new IOException(
        Objects.requireNonNullElse(
            revoked.getIfPresent(id),
            "checkpoint %s is not kept any more; open another".formatted(id)));
  }

  void sweep() {
    dropIf(one -> one.isUnusedFor(IDLE_AFTER) && !awaitsReader(one));
  }

  private boolean awaitsReader(KeptCheckpoint idle) {
    return idle.group != null
        && !idle.deleted
        && !idle.isUnusedFor(SILENCE_MAX)
        && !space.isShort()
        && !logs.isCutPast(idle.store, idle.index());
  }

  private static void delete(KeptCheckpoint one) {
    one.deleted = true;
    try {
      one.directory.delete();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "a checkpoint stays until the next start: {0}", Causes.message(e));
    }
  }

  @Override
  public void close() {
    timer.close();
    drop(BACKUP);
    kept.clear();
  }
}
