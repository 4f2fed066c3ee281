package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.NoSpaceException;
import io.ringhold.storage.wal.Frame;
import io.ringhold.storage.wal.WriteAheadLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A standalone, thread-safe key-value store: one LSM shard with its own write-ahead log.
///
/// Writes that come while the log is being synced go to the disk together with the next sync. After
/// an error, of the disk or for want of memory, nothing is acknowledged any more until the store
/// has been opened again.
public final class LocalStore implements AutoCloseable {
  static final String SHARD = "store";
  static final String LOG = "wal";
  private static final int GROUP_BYTES_MAX = 1 << 20;
  private static final int NO_TERM = 0;

  private static final class Write {
    final WriteBatch batch;
    final Durability durability;
    long firstSequence;
    final Condition changed;
    @Nullable StorageException failure;
    boolean done;

    Write(WriteBatch batch, Durability durability, Condition changed) {
      this.batch = batch;
      this.durability = durability;
      this.changed = changed;
    }
  }

  private final Engine engine;
  private final Shard shard;
  private final WriteAheadLog log;
  private final InstantSource clock;

  /// The lock that is held while the write-ahead log is written or synced.
  private final ReentrantLock commit = new ReentrantLock();

  /// Guards the queue of writes and their results. It is never held during I/O.
  private final ReentrantLock queue = new ReentrantLock();

  /// The pending writes in arrival order. The first one's thread commits a group from the front.
  private final Deque<Write> waiting = new ArrayDeque<>();

  private final ScheduledExecutorService syncs =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("ringhold-wal-sync").factory());

  /// The failure to report when memory runs out. It is allocated in advance for that reason.
  private final StorageException outOfMemory =
      new StorageException.Failed(
          "no memory was left for a write; whether it was written shows when the store is opened again",
          null);

  // Guarded by the commit lock.
  private @Nullable StorageException failure;
  private boolean unsynced;
  private boolean closed;

  private LocalStore(Engine engine, Shard shard, WriteAheadLog log, InstantSource clock) {
    this.engine = engine;
    this.shard = shard;
    this.log = log;
    this.clock = clock;
  }

  /// Opens or creates the store in a directory, and recovers the writes from its write-ahead log.
  ///
  /// @throws StorageException.Locked when another process or store holds it
  /// @throws StorageException.Corruption when something that was acknowledged cannot be read
  public static LocalStore open(
      FileSystem files,
      Path directory,
      LocalStoreOptions options,
      EngineListener listener,
      InstantSource clock) {
    return open(
        files,
        directory,
        options,
        listener,
        clock,
        () -> new BackgroundThreads(options.engine().threads()));
  }

  static LocalStore open(
      FileSystem files,
      Path directory,
      LocalStoreOptions options,
      EngineListener listener,
      InstantSource clock,
      Supplier<BackgroundScheduler> background) {
    var engine = Engine.open(files, directory, options.engine(), listener, background);
    try {
      var shard = engine.openShard(SHARD);
      var log =
          WriteAheadLog.open(
              files,
              directory.toAbsolutePath().resolve(LOG),
              options.segmentBytes(),
              (segment, frame) -> replay(shard, segment, frame));
      var store = new LocalStore(engine, shard, log, clock);
      store.startSyncs(options.syncInterval().toNanos());
      return store;
    } catch (IOException e) {
      engine.close();
      throw StorageException.of(e, "opening the write-ahead log of " + directory);
    } catch (RuntimeException | Error e) {
      engine.close();
      throw e;
    }
  }

  private static void replay(Shard shard, Path segment, Frame frame) throws IOException {
    if (frame.lastSequence() <= shard.lastSequence()) {
      // The frame's writes are in tables already, or it is the end mark of a closed log.
      return;
    }
    if (frame.firstSequence() != shard.lastSequence() + 1) {
      throw new CorruptFileException(
          segment,
          frame.at(),
          "writes from %d to %d are missing"
              .formatted(shard.lastSequence() + 1, frame.firstSequence() - 1));
    }
    shard.write(WriteBatch.of(segment, frame));
    shard.advance(new LogPosition(NO_TERM, shard.lastSequence(), 0));
    if (shard.wantsRotation()) {
      shard.rotateIfThereIsRoom(Bytes.EMPTY);
    }
  }

  private void startSyncs(long everyNanos) {
    var _ =
        syncs.scheduleWithFixedDelay(this::syncNow, everyNanos, everyNanos, TimeUnit.NANOSECONDS);
  }

  private void syncNow() {
    commit.lock();
    try {
      if (failure == null && !closed && unsynced) {
        log.sync();
        unsynced = false;
      }
    } catch (IOException | RuntimeException | Error e) {
      stop(e, "syncing the write-ahead log");
    } finally {
      commit.unlock();
    }
  }

  /// Records an error that makes all later writes fail, as the disk's state is unknown after it.
  private void stop(Throwable cause, String doing) {
    failure = outOfMemory;
    failure =
        switch (cause) {
          case StorageException e -> e;
          case IOException e -> StorageException.of(e, doing);
          default -> new StorageException.Failed(doing + ": " + cause, cause);
        };
  }

  /// Writes all of a batch or nothing.
  ///
  /// @return the sequence of its first operation
  /// @throws IllegalArgumentException when the batch is larger than 1 GiB: nothing was written
  /// @throws StorageException.DiskFull when there is no room: nothing was written, and it may be
  ///   tried again
  /// @throws StorageException.Failed after an error, now or before: whether it was written shows
  ///   when the store is opened again
  public long write(WriteBatch batch, Durability durability) {
    batch.checkThatALogCanHoldIt();
    var mine = new Write(batch, durability, queue.newCondition());
    queue.lock();
    try {
      waiting.addLast(mine);
      while (!mine.done && !mine.equals(waiting.peekFirst())) {
        mine.changed.awaitUninterruptibly();
      }
      if (!mine.done) {
        writeForAll();
      }
    } finally {
      queue.unlock();
    }
    if (mine.failure != null) {
      throw mine.failure;
    }
    return mine.firstSequence;
  }

  /// Commits the first writes of the queue as a group, and wakes their threads even if that throws.
  /// The caller holds the queue's lock, which is released during the I/O.
  private void writeForAll() {
    var why = outOfMemory;
    int answered = 1;
    try {
      var group = firstOfQueue();
      answered = group.size();
      queue.unlock();
      try {
        why = commitAll(group);
      } finally {
        queue.lock();
      }
    } finally {
      for (; answered > 0; answered--) {
        var write = waiting.removeFirst();
        write.failure = why;
        write.done = true;
        write.changed.signal();
      }
      if (!waiting.isEmpty()) {
        waiting.getFirst().changed.signal();
      }
    }
  }

  private List<Write> firstOfQueue() {
    var group = new ArrayList<Write>();
    long bytes = 0;
    for (var write : waiting) {
      group.add(write);
      bytes += write.batch.bytes();
      if (bytes >= GROUP_BYTES_MAX) {
        break;
      }
    }
    return group;
  }

  /// Commits a group of writes. Returns null on success, or else the failure of all of them.
  private @Nullable StorageException commitAll(List<Write> group) {
    commit.lock();
    try {
      checkUsable();
      commit(group);
      return null;
    } catch (StorageException.DiskFull e) {
      return e;
    } catch (NoSpaceException e) {
      return StorageException.of(e, "writing");
    } catch (IOException | RuntimeException | Error e) {
      // The log may have the writes already, so no others may be given their sequences.
      stop(e, "writing");
      return failure;
    } finally {
      commit.unlock();
    }
  }

  private void commit(List<Write> group) throws IOException {
    if (shard.wantsRotation()) {
      shard.rotateIfThereIsRoom(Bytes.EMPTY);
    }
    log.release(shard.durable().index());
    long now = clock.millis();
    int count = 0;
    boolean sync = false;
    for (var write : group) {
      count += write.batch.size();
      sync |= write.durability == Durability.SYNC;
      unsynced |= write.durability == Durability.INTERVAL;
    }
    log.append(
        shard.lastSequence() + 1,
        count,
        entries -> group.forEach(write -> write.batch.writeTo(entries, now)));
    if (sync) {
      log.sync();
      unsynced = false;
    }
    for (var write : group) {
      write.firstSequence = shard.write(write.batch);
    }
    shard.advance(new LogPosition(NO_TERM, shard.lastSequence(), now));
  }

  private void checkUsable() {
    if (closed) {
      throw new StorageException.Closed("the store");
    }
    if (failure != null) {
      throw failure;
    }
  }

  /// Makes all earlier writes durable, whatever their durability was.
  ///
  /// @throws StorageException after an error, now or before
  public void sync() {
    commit.lock();
    try {
      unsynced = true;
      syncNow();
      checkUsable();
    } finally {
      commit.unlock();
    }
  }

  /// Returns the key's value, or null if it is absent or has expired.
  public @Nullable Versioned get(Bytes key) {
    return Versioned.living(shard.get(key), clock.millis());
  }

  /// Returns a read view of the store, which includes expired values that are not yet compacted.
  public Snapshot snapshot() {
    return shard.snapshot();
  }

  public ShardStats stats() {
    return shard.stats();
  }

  /// Flushes all writes to tables, and blocks until they are durable.
  public void flush() {
    commit.lock();
    try {
      checkUsable();
      shard.flush(Bytes.EMPTY);
    } finally {
      commit.unlock();
    }
  }

  /// Frees disk space: begins a flush, deletes the log segments that earlier flushes made obsolete,
  /// and rewrites tables in the background to drop their deleted, replaced and expired entries.
  /// Call it repeatedly while the disk is full. See [Shard#reclaim].
  public void reclaim() {
    commit.lock();
    try {
      checkUsable();
      if (shard.activeBytes() > 0 && shard.oldestSealed() == null) {
        shard.rotate(Bytes.EMPTY);
      }
      log.release(shard.durable().index());
      log.deleteSpares();
      shard.reclaim();
    } catch (IOException e) {
      stop(e, "deleting from the write-ahead log");
      checkUsable();
    } finally {
      commit.unlock();
    }
  }

  /// Stops the table rewrites that [#reclaim] began to free disk space. Normal compactions go on.
  public void stopReclaiming() {
    shard.stopReclaiming();
  }

  /// Syncs all writes, whatever their durability, and closes the store.
  @Override
  public void close() {
    commit.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      syncs.shutdownNow();
      log.close();
    } catch (IOException e) {
      throw StorageException.of(e, "closing the write-ahead log");
    } finally {
      commit.unlock();
      engine.close();
    }
  }
}
