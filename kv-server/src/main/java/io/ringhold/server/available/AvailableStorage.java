package io.ringhold.server.available;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.server.disk.ChecksummedFile;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.disk.StartRefused;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Durability;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.LocalStore;
import io.ringhold.storage.LocalStoreOptions;
import io.ringhold.storage.ShardStats;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.io.FileSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The one LSM store that holds all AVAILABLE replicas of this node. It is opened on first use.
///
/// After damage nobody can say which writes are missing, so all replicas count as lost. Their files
/// stay, and a new store begins beside them.
final class AvailableStorage implements AutoCloseable {
  private static final Logger LOG = System.getLogger(AvailableStorage.class.getName());
  private static final long MIB = 1 << 20;

  /// The options of the store. Its memory comes on top of that of the STRONG shards.
  private static final LocalStoreOptions OPTIONS =
      new LocalStoreOptions(
          new EngineOptions(
              8 * MIB, 16 * MIB, 16 * MIB, 4 << 10, 16 * MIB, 4, 64 * MIB, Duration.ofSeconds(1)),
          16 * MIB,
          Duration.ofMinutes(1));

  private final FileSystem files;
  private final Path root;
  private final Executor loop;
  private final Consumer<StorageException> onBackgroundFailure;

  /// The writes that have not been passed to the store yet. An empty value is a delete.
  private final Map<Bytes, Bytes> pending = new HashMap<>();

  /// The expiry time of each pending value that has one, in ms since 1970.
  private final Map<Bytes, Long> expiries = new HashMap<>();

  private @Nullable LocalStore store;
  private long unsyncedBytes;
  private long lostThrough;
  private boolean wasCreated;
  private boolean isMarkerDamaged;

  /// @param root the node's data directory
  /// @param loop runs tasks on the one thread that uses this object
  AvailableStorage(
      FileSystem files, Path root, Executor loop, Consumer<StorageException> onBackgroundFailure)
      throws IOException {
    this.files = files;
    this.loop = loop;
    this.root = root;
    this.onBackgroundFailure = onBackgroundFailure;
    if (Files.exists(marker())) {
      try {
        List<String> lines = ChecksummedFile.read(marker());
        lostThrough = Long.parseLong(lines.getFirst());
        wasCreated = Boolean.parseBoolean(lines.getLast());
      } catch (StartRefused _) {
        isMarkerDamaged = true;
      }
    }
  }

  /// Returns the file that records that a store was created. It lies outside the store's directory,
  /// so that the loss of that directory is noticed.
  private Path marker() {
    return root.resolve("has-available");
  }

  private Path directory() {
    return root.resolve("available-" + lostThrough);
  }

  /// Returns the epoch of the last damage: replicas placed on this disk then or earlier are lost.
  long lostThrough() {
    return lostThrough;
  }

  boolean isOpen() {
    return store != null;
  }

  /// Returns why the store counts as lost (missing files or a damaged marker), or empty if not.
  Optional<String> loss() {
    if (isMarkerDamaged) {
      return Optional.of(marker() + " has a wrong checksum");
    }
    boolean isMissing =
        wasCreated
            && (isEmpty(directory().resolve("store")) || isEmpty(directory().resolve("wal")));
    return isMissing ? Optional.of("their files are gone") : Optional.empty();
  }

  private static boolean isEmpty(Path directory) {
    try {
      return DirectoryTrees.children(directory).isEmpty();
    } catch (NoSuchFileException _) {
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean wasCreated() {
    return wasCreated;
  }

  void open() {
    var listener =
        new EngineListener() {
          @Override
          public void failed(String shard, StorageException cause) {
            if (!(cause instanceof StorageException.DiskFull)) {
              onBackgroundFailure.accept(cause);
            }
          }
        };
    store = LocalStore.open(files, directory(), OPTIONS, listener, InstantSource.system());
    if (!wasCreated) {
      mark(lostThrough, true);
    }
  }

  /// Durably marks replicas placed here up to `epoch` as lost. The next store gets a new directory.
  void giveUp(long epoch, String why) {

    mark(epoch, false);
    LOG.log(
        Level.ERROR,
        "the AVAILABLE replicas of this node are damaged ({0}). They are rebuilt from other nodes. Writes that only this node had are lost, and a shard without another replica refuses requests. When kv health shows no risk, keep {1} and delete the other available-* directories",
        why,
        directory());
  }

  private void mark(long lost, boolean created) {
    try {
      ChecksummedFile.write(marker(), List.of(Long.toString(lost), Boolean.toString(created)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    lostThrough = lost;
    wasCreated = created;
    isMarkerDamaged = false;
  }

  private LocalStore store() {
    return Objects.requireNonNull(store, "the store is closed");
  }

  @Nullable Bytes get(Bytes key) {
    if (pending.get(key) instanceof Bytes value) {
      return value.length() == 0 ? null : value;
    }
    return store().get(key) instanceof Versioned found ? found.value() : null;
  }

  /// If all rows of the prefetch are cached, returns false and never runs `then`. Otherwise starts
  /// the reads and returns true; `then` later gets, on the event loop, whether the disk took them.
  boolean start(RowPrefetch prefetch, Consumer<Boolean> then) {
    boolean isNeeded = prefetch.isNeededIn(store());
    if (isNeeded) {
      var _ = prefetch.start(store()).thenAccept(isRead -> loop.execute(() -> then.accept(isRead)));
    }
    return isNeeded;
  }

  /// @param value must not be empty, because an empty value means a delete
  void put(Bytes key, Bytes value) {
    pending.put(key, value);
    unsyncedBytes += key.length() + value.length();
  }

  void put(Bytes key, Bytes value, long expiresAtMs) {
    put(key, value);
    expiries.put(key, expiresAtMs);
  }

  void delete(Bytes key) {
    put(key, Bytes.EMPTY);
  }

  /// Passes the keys and values of a range to the visitor until it returns false.
  void scan(KeyRange range, Direction direction, BiPredicate<Bytes, Bytes> visitor) {
    write();
    scan(store(), range, direction, visitor);
  }

  /// Returns a snapshot with the pending writes, which the caller must close.
  Snapshot snapshot() {
    write();
    return store().snapshot();
  }

  /// Scans the store without the pending writes. Any thread may call this.
  static void scan(
      LocalStore store, KeyRange range, Direction direction, BiPredicate<Bytes, Bytes> visitor) {
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.scan(range, direction)) {
      while (cursor.next() && visitor.test(cursor.key(), cursor.value())) {}
    }
  }

  /// While the disk is full, makes the store flush and compact to free space; otherwise stops that.
  void reclaimIf(boolean isFull) {
    if (isFull) {
      store().reclaim();
    } else {
      store().stopReclaiming();
    }
  }

  /// Returns the size of the store's tables and memtables, or 0 while it is closed.
  long storedBytes() {
    if (store == null) {
      return 0;
    }
    ShardStats stats = store.stats();
    return stats.tableBytes() + stats.memtableBytes();
  }

  long unsyncedBytes() {
    return unsyncedBytes;
  }

  void sync() {
    if (unsyncedBytes > 0) {
      write();
      store().sync();
      unsyncedBytes = 0;
    }
  }

  /// Passes the pending writes to the store as one batch, so that a crash keeps all or none.
  private void write() {
    if (!pending.isEmpty()) {
      var batch = new WriteBatch();
      pending.forEach((key, value) -> {
        if (value.length() == 0) {
          batch.delete(key);
        } else {
          batch.put(key, value, expiries.getOrDefault(key, Versioned.NEVER));
        }
      });
      store().write(batch, Durability.NONE);
      pending.clear();
      expiries.clear();
    }
  }

  /// Closes the store, and discards the pending writes.
  @Override
  public void close() {
    pending.clear();
    expiries.clear();
    unsyncedBytes = 0;
    try (var _ = store) {
      store = null;
    } catch (StorageException e) {
      LOG.log(
          Level.WARNING,
          "the store of AVAILABLE replicas did not close cleanly: {0}",
          e.getMessage());
    }
  }
}
