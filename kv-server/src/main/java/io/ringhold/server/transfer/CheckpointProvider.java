package io.ringhold.server.transfer;

import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.failure.Causes;
import io.ringhold.server.time.PeriodicRunner;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.Shard;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Creates and serves checkpoints for other nodes and for backups. Each is a hard-linked copy of a
/// shard's store, and is kept while it has readers.
///
/// While one is kept, and for a while after, the shard's log is held behind it, so that the one who
/// took it can go on from the log and does not have to take another.
public final class CheckpointProvider implements AutoCloseable {
  private static final Logger LOG = System.getLogger(CheckpointProvider.class.getName());
  private static final int PIECE_BYTES = 1 << 18;

  /// A reader that was not heard of for so long has gone.
  static final Duration IDLE_MAX = Duration.ofSeconds(60);

  private static final Duration SWEEP_EVERY = Duration.ofSeconds(10);

  private final Path root;
  private final TransferRateLimiter limiter;
  private final InstantSource clock;
  private final Maker maker;
  private final Map<String, Kept> kept = new ConcurrentHashMap<>();
  private final LongAdder bytesSent = new LongAdder();
  private final PeriodicRunner timer = new PeriodicRunner(Thread.ofVirtual().name("checkpoints"));

  /// Makes a checkpoint. A seam: tests make one that lies.
  public interface Maker {
    /// What is durable after the memtable was flushed.
    Maker HONEST =
        (store, flush, target) -> {
          flush.run();
          store.checkpoint(target);
        };

    void make(Shard store, Runnable flush, Path target);
  }

  private static final class Kept {
    final String id;
    final String store;
    final Path directory;
    final Checkpoint contents;
    final Map<String, Integer> checksums = new ConcurrentHashMap<>();
    final Set<String> readers = new HashSet<>();
    final SendProgress progress;
    volatile long usedAtMs;
    volatile boolean deleted;
    volatile boolean isUrgent;

    Kept(String id, String store, Path directory, Checkpoint contents, SendProgress progress) {
      this.progress = progress;
      this.id = id;
      this.store = store;
      this.directory = directory;
      this.contents = contents;
    }
  }

  /// @param root a directory of its own on the stores' file system; what a former process left in
  ///   it is deleted
  public CheckpointProvider(
      Path root, TransferRateLimiter limiter, InstantSource clock, Maker maker) throws IOException {
    this.root = root;
    this.limiter = limiter;
    this.clock = clock;
    this.maker = maker;
    // The directory itself stays, because a full disk may have no room to create it again.
    for (Path leftover : DirectoryTrees.children(Files.createDirectories(root))) {
      DirectoryTrees.delete(leftover);
    }
    timer.every(SWEEP_EVERY, this::sweep);
  }

  /// A checkpoint that is kept already and reaches far enough, so that a transfer that begins again
  /// finds the same files.
  public synchronized @Nullable String existing(String store, long indexMin, String reader) {
    for (Kept one : kept.values()) {
      if (one.store.equals(store) && !one.deleted && one.contents.position().index() >= indexMin) {
        one.readers.add(reader);
        touch(one);
        return one.id;
      }
    }
    return null;
  }

  /// Makes a checkpoint of a store.
  ///
  /// @param flush makes durable what is only in its memtable
  /// @return its id
  public String open(String storeName, Shard store, Runnable flush, String reader) {
    String id = UUID.randomUUID().toString();
    Path directory = root.resolve(id);
    maker.make(store, flush, directory);
    Kept made =
        new Kept(
            id,
            storeName,
            directory,
            Checkpoint.read(new DiskFileSystem(), directory),
            new SendProgress(clock));
    synchronized (this) {
      made.readers.add(reader);
      touch(made);
      kept.put(id, made);
    }
    return id;
  }

  /// Counts as a use, so the checkpoint is kept for another minute.
  public Checkpoint use(String id) throws IOException {
    Kept one = find(id);
    touch(one);
    return one.contents;
  }

  /// Reads the whole file, once.
  public CheckpointFile describe(String id, Checkpoint.File file) throws IOException {
    Kept one = find(id);
    Integer checksum = one.checksums.get(file.name());
    if (checksum == null) {
      checksum = CheckpointFile.checksum(one.directory.resolve(file.name()));
      one.checksums.put(file.name(), checksum);
    }
    touch(one);
    return new CheckpointFile(file.name(), file.table(), file.bytes(), checksum);
  }

  /// @param index the last log index that the checkpoint holds
  /// @param readers names of nodes
  public record InUse(String id, long index, Set<String> readers) {}

  /// The checkpoints of a store that have readers.
  public synchronized List<InUse> inUse(String store) {
    return kept.values().stream()
        .filter(one -> one.store.equals(store) && !one.deleted)
        .map(one -> new InUse(one.id, one.contents.position().index(), Set.copyOf(one.readers)))
        .toList();
  }

  /// An urgent checkpoint is sent without the speed limit, from its next piece on.
  public void setUrgent(String id, boolean isUrgent) throws IOException {
    find(id).isUrgent = isUrgent;
  }

  /// Hands a file over in pieces, not faster than the node's transfers may send together.
  public void read(String id, String file, CheckpointSource.Pieces pieces)
      throws IOException, InterruptedException {
    Kept one = find(id);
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

  /// For a backup, which sets its own speed.
  public void readUnthrottled(String id, String file, CheckpointSource.Pieces pieces)
      throws IOException, InterruptedException {
    Kept one = find(id);
    List<Checkpoint.File> left =
        one.contents.files().stream().dropWhile(known -> !known.name().equals(file)).toList();
    if (left.isEmpty()) {
      throw new IOException("checkpoint %s has no file %s".formatted(id, file));
    }
    SendProgress.Reader reader =
        one.progress.begin(left.stream().mapToLong(Checkpoint.File::bytes).sum());
    boolean isComplete = false;
    try (InputStream in = Files.newInputStream(one.directory.resolve(file))) {
      for (byte[] piece = next(in); piece.length > 0; piece = next(in)) {
        pieces.take(piece);
        bytesSent.add(piece.length);
        reader.sent(piece.length);
        touch(one);
      }
      isComplete = true;
    } finally {
      reader.endFile(isComplete);
    }
  }

  /// With one read. `readNBytes(int)` would make many small ones, and copy them together.
  private static byte[] next(InputStream in) throws IOException {
    byte[] piece = new byte[PIECE_BYTES];
    int length = in.readNBytes(piece, 0, PIECE_BYTES);
    return length == PIECE_BYTES ? piece : Arrays.copyOf(piece, length);
  }

  /// One reader is done with it. Unknown ids are given up already.
  public synchronized void close(String id, String reader) {
    Kept one = kept.get(id);
    if (one != null && one.readers.remove(reader) && one.readers.isEmpty()) {
      touch(one);
      delete(one);
    }
  }

  /// The last log index in the oldest checkpoint of this store that somebody took lately;
  /// [Long#MAX_VALUE] when there is none.
  public long heldFrom(String store) {
    return kept.values().stream()
        .filter(one -> one.store.equals(store))
        .mapToLong(one -> one.contents.position().index())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /// Returns a hold for each checkpoint of this store that is being read, or was taken lately.
  public List<LogHold> holds(String store) {
    return kept.values().stream()
        .filter(one -> one.store.equals(store))
        .map(one -> new LogHold(one.contents.position().index(), one.progress.remaining()))
        .toList();
  }

  public long bytesSent() {
    return bytesSent.sum();
  }

  private Kept find(String id) throws IOException {
    Kept one = kept.get(id);
    if (one == null || one.deleted) {
      throw new IOException("checkpoint %s is not kept any more; open another".formatted(id));
    }
    return one;
  }

  private void touch(Kept one) {
    one.usedAtMs = clock.millis();
  }

  synchronized void sweep() {
    long now = clock.millis();
    kept.values()
        .removeIf(one -> {
          // After the clock was set back, its time to be idle begins anew.
          one.usedAtMs = Math.min(one.usedAtMs, now);
          boolean idle = now - one.usedAtMs > IDLE_MAX.toMillis();
          if (idle) {
            delete(one);
          }
          return idle;
        });
  }

  private static void delete(Kept one) {
    one.deleted = true;
    try {
      DirectoryTrees.delete(one.directory);
    } catch (IOException e) {
      LOG.log(Level.WARNING, "a checkpoint stays until the next start: {0}", Causes.message(e));
    }
  }

  @Override
  public void close() {
    timer.close();
    kept.values().forEach(CheckpointProvider::delete);
    kept.clear();
  }
}
