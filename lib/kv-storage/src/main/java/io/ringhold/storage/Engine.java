package io.ringhold.storage;

import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.sstable.BlockCache;
import io.ringhold.storage.sstable.TableCache;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// The LSM storage engine of a node. It opens the shards in one directory, and owns what they
/// share: memory budgets, the block cache, the table cache and background threads.
public final class Engine implements AutoCloseable {
  private static final String LOCK_NAME = "LOCK";

  /// The delay of the first scrub after the engine opens, because disks are busy during startup.
  private static final Duration SCRUB_BEGINS = Duration.ofMinutes(1);

  /// The memory that all [LiveKeyCache]s share: enough for a transaction's 1,000 keys of 4 KiB.
  private static final long LIVE_KEY_CACHE_BYTES = 16 << 20;

  /// The minimum heap budget for the metadata of open SSTables, enough for 100 GiB of them. The
  /// budget is half of the block cache's size if that is more.
  private static final long TABLE_CACHE_BYTES_MIN = 32 << 20;

  /// The process's limit of open files is divided by this to get the limit for open SSTables. The
  /// rest is for the node's other engine, its connections and its logs.
  private static final int OPEN_FILES_SHARE = 4;

  /// The most SSTable files that stay open, however high the process's limit is. So the open files
  /// of a node do not grow with its data. Opening one again costs less than one read of the disk.
  private static final long OPEN_FILES_MAX = 256;

  private static final Pattern SHARD_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

  private final FileSystem files;
  private final Path root;
  private final EngineOptions options;
  private final CountingListener listener;
  private final Closeable lock;
  private final BlockCache cache;
  private final TableCache tableCache;
  private final LiveKeyBudget liveKeyBudget = new LiveKeyBudget(LIVE_KEY_CACHE_BYTES);
  private final BackgroundScheduler background;
  private final WriteRateLimiter writeRate;
  private final AtomicLong mergingBytes = new AtomicLong();
  private final Map<String, Shard> shards = new ConcurrentHashMap<>();
  private final Scrub scrub = new Scrub(shards.values());
  private final Map<String, Boolean> names = new ConcurrentHashMap<>();
  private volatile boolean closed;

  private Engine(
      FileSystem files,
      Path root,
      EngineOptions options,
      EngineListener listener,
      BackgroundScheduler background,
      Closeable lock) {
    this.files = files;
    this.root = root;
    this.options = options;
    this.listener = new CountingListener(listener);
    this.background = background;
    this.lock = lock;
    cache = new BlockCache(options.blockCacheBytes());
    tableCache =
        new TableCache(
            Math.min(OPEN_FILES_MAX, files.openFilesMax() / OPEN_FILES_SHARE),
            Math.max(TABLE_CACHE_BYTES_MIN, options.blockCacheBytes() / 2));
    writeRate =
        new WriteRateLimiter(options.bytesPerSecond(), System::nanoTime, LockSupport::parkNanos);
  }

  /// Opens the engine of a directory, which it creates if necessary and locks against others.
  ///
  /// @throws StorageException.Locked when another engine holds the lock
  public static Engine open(
      FileSystem fs, Path directory, EngineOptions options, EngineListener listener) {
    return open(fs, directory, options, listener, () -> new BackgroundThreads(options.threads()));
  }

  static Engine open(
      FileSystem fs,
      Path directory,
      EngineOptions options,
      EngineListener listener,
      Supplier<BackgroundScheduler> background) {
    var root = directory.toAbsolutePath();
    try {
      fs.createDirectories(root);
      var lock = fs.lock(root.resolve(LOCK_NAME));
      try {
        deleteUnfinished(fs, root);
        var engine = new Engine(fs, root, options, listener, background.get(), lock);
        engine.background.scrub(engine::scrub, SCRUB_BEGINS);
        return engine;
      } catch (IOException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw StorageException.of(e, "opening " + root);
    }
  }

  public Shard openShard(String name) {
    return openShard(name, CompactionFilter.ALL);
  }

  /// Opens a shard from its manifest, or creates it. Several shards may be opened in parallel.
  ///
  /// @param kept tells the shard's compactions which keys to keep
  /// @throws IllegalStateException when it is open already
  /// @throws StorageException.Corruption when its manifest is damaged or a table is missing
  public Shard openShard(String name, CompactionFilter kept) {
    checkOpen();
    var directory = directory(name);
    if (names.putIfAbsent(name, true) != null) {
      throw new IllegalStateException("shard " + name + " is open already");
    }
    try {
      if (!files.exists(directory)) {
        ShardFiles.create(files, directory);
      }
      var shard = new Shard(name, this, ShardFiles.open(files, directory, cache, tableCache), kept);
      shards.put(name, shard);
      return shard;
    } catch (IOException e) {
      names.remove(name);
      throw StorageException.of(e, "opening shard " + name);
    } catch (RuntimeException | Error e) {
      names.remove(name);
      throw e;
    }
  }

  public boolean shardExists(String name) {
    return files.exists(directory(name));
  }

  /// Closes a shard if it is open, and deletes all its files. Its snapshots become unreadable.
  public void dropShard(String name) {
    checkOpen();
    var open = shards.get(name);
    if (open != null) {
      open.close();
    }
    var directory = directory(name);
    try {
      if (files.exists(directory)) {
        var leaving = ShardFiles.unfinished(directory);
        ShardFiles.deleteTree(files, leaving);
        files.rename(directory, leaving);
        files.syncDirectory(root);
        ShardFiles.deleteTree(files, leaving);
      }
    } catch (IOException e) {
      throw StorageException.of(e, "dropping shard " + name);
    }
  }

  /// Drops a shard and moves a directory made by [Shard#checkpoint], on any node, into its place.
  /// After a crash in between, the checkpoint is still where it was, and the call can be repeated.
  ///
  /// @param checkpoint must be on the same file system
  public void replaceShard(String name, Path checkpoint) {
    dropShard(name);
    try {
      files.rename(checkpoint, directory(name));
      files.syncDirectory(root);
    } catch (IOException e) {
      throw StorageException.of(e, "replacing shard " + name);
    }
  }

  public EngineStats stats() {
    return new EngineStats(
        shards.size(),
        memtableBytes(),
        cache.bytes(),
        cache.hits(),
        cache.misses(),
        listener.flushedBytes(),
        listener.compactedBytes(),
        files.readStats());
  }

  /// Closes all shards without flushing them, because the Raft log has what their memtables hold.
  /// If a shard fails to close, the others are still closed and the directory is unlocked.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    var failures = new ArrayList<StorageException>();
    for (var shard : shards.values()) {
      try {
        shard.close();
      } catch (StorageException e) {
        failures.add(e);
      }
    }
    background.close();
    try {
      lock.close();
    } catch (IOException e) {
      failures.add(StorageException.of(e, "unlocking " + root));
    }
    if (!failures.isEmpty()) {
      var first = failures.removeFirst();
      failures.forEach(first::addSuppressed);
      throw first;
    }
  }

  private void scrub() {
    background.scrub(this::scrub, scrubOnce());
  }

  Duration scrubOnce() {
    return scrub.step();
  }

  FileSystem files() {
    return files;
  }

  EngineOptions options() {
    return options;
  }

  EngineListener listener() {
    return listener;
  }

  BackgroundScheduler background() {
    return background;
  }

  LiveKeyBudget liveKeyBudget() {
    return liveKeyBudget;
  }

  WriteRateLimiter writeRate() {
    return writeRate;
  }

  /// Returns the disk space that running compactions have reserved for their output.
  AtomicLong mergingBytes() {
    return mergingBytes;
  }

  void closed(Shard shard) {
    shards.remove(shard.name());
    names.remove(shard.name());
  }

  int levelZeroTablesMost() {
    return shards.values().stream().mapToInt(Shard::levelZeroTables).max().orElse(0);
  }

  /// Returns the size at which the blocks of a new table end, which depends on all shards' tables.
  int blockBytes() {
    return options.blockBytesFor(
        shards.values().stream().mapToLong(shard -> shard.stats().tableBytes()).sum());
  }

  /// Each write asks for this sum, so it is computed without streams.
  long memtableBytes() {
    long sum = 0;
    for (Shard shard : shards.values()) {
      sum += shard.memtableBytes();
    }
    return sum;
  }

  /// Whether a shard should flush its active memtable of this size. That requires all active
  /// memtables together to exceed 3/4 of the budget. This one must also be the largest or, as the
  /// largest may be idle, have at least that threshold divided by the number of shards.
  boolean wantsRotation(long activeBytes) {
    long near = options.memtableBudgetBytes() / 4 * 3;
    long fairShare = near / Math.max(1, shards.size());
    long sum = 0;
    long largest = 0;
    for (var shard : shards.values()) {
      sum += shard.activeBytes();
      largest = Math.max(largest, shard.activeBytes());
    }
    return sum > near && (activeBytes >= largest || activeBytes >= fairShare);
  }

  /// Returns how many bytes a shard may write between two checks of the memtable budget, which cost
  /// more than a write. All shards together write at most 1/64 of the budget between checks.
  long bytesBetweenBudgetChecks() {
    return options.memtableBudgetBytes() / 64 / Math.max(1, shards.size());
  }

  private Path directory(String name) {
    if (!SHARD_NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("not a shard name: " + name);
    }
    return root.resolve(name);
  }

  private void checkOpen() {
    if (closed) {
      throw new StorageException.Closed("the engine");
    }
  }

  private static void deleteUnfinished(FileSystem files, Path root) throws IOException {
    for (var name : files.list(root)) {
      if (ShardFiles.isUnfinished(name)) {
        ShardFiles.deleteTree(files, root.resolve(name));
      }
    }
  }
}
