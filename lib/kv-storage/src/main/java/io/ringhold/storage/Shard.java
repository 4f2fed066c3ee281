package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.manifest.DurableState;
import io.ringhold.storage.manifest.LiveTables;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.manifest.VersionEdit;
import io.ringhold.storage.memtable.Memtable;
import io.ringhold.storage.sstable.CacheWarmer;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableGoneException;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The LSM tree of one replica: the storage of a state machine behind a replicated log.
///
/// One thread writes (the one that applies log entries), any number of threads read. Writes stay in
/// memory until a flush; after a crash the shard is exactly as it was at [#durable], and the caller
/// replays its log from there.
public final class Shard implements AutoCloseable {
  private static final int SEALED_MAX = 2;
  private static final WriteBatch NO_NOTES = new WriteBatch();

  private enum State {
    OPEN,
    FAILED,
    CLOSED
  }

  private enum OnFullDisk {
    WAIT,
    REFUSE
  }

  private final String name;
  private final Engine engine;
  private final ShardFiles files;
  private final ShardUpkeep upkeep;

  /// Held during [#close], so that a second caller does not return before the shard is closed.
  private final ReentrantLock closing = new ReentrantLock();

  /// The lock for committing and publishing a manifest edit. Readers and the writer never take it.
  private final ReentrantLock commit = new ReentrantLock();

  /// Guards changes to the sealed memtables, the read view and the state. Never held during I/O.
  private final ReentrantLock lock = new ReentrantLock();

  private final Condition changed = lock.newCondition();
  private final Deque<SealedMemtable> sealed = new ArrayDeque<>();
  private volatile State state = State.OPEN;
  private volatile @Nullable StorageException failure;
  private volatile @Nullable StorageException diskFull;
  private volatile ReadView view;
  private volatile LogPosition durable;
  private volatile Bytes attachment;
  private volatile Consumer<WriteBatch> beforeWrite = _ -> {};
  private final List<LiveKeyCache> caches = new CopyOnWriteArrayList<>();

  // Written by the one writer only.
  /// The memtable size at which the writer next checks the engine's memtable budget.
  private volatile long nextBudgetCheckBytes;

  private volatile long visible;
  private volatile LogPosition applied;

  Shard(String name, Engine engine, ShardFiles files, CompactionFilter kept) {
    this.name = name;
    this.engine = engine;
    this.files = files;
    var recovered = files.live().state();
    view = new ReadView(new Memtable(), List.of(), files.version());
    visible = recovered.lastSequence();
    durable = LogPosition.of(recovered);
    applied = durable;
    attachment = Bytes.wrap(recovered.attachment());
    upkeep = new ShardUpkeep(this, engine, files, kept);
    upkeep.compactSoon();
  }

  /// Sets the one listener that sees each batch on the writer's thread, while the shard still has
  /// the values that the batch replaces. The listener must not throw.
  public void beforeEachWrite(Consumer<WriteBatch> listener) {
    beforeWrite = listener;
  }

  /// Creates a cache of which keys have a value. This shard's writes keep it correct while the
  /// shard is open. All such caches of the engine share one memory budget.
  public LiveKeyCache newLiveKeyCache() {
    return newLiveKeyCache(engine.liveKeyBudget());
  }

  LiveKeyCache newLiveKeyCache(LiveKeyBudget budget) {
    var cache = budget.newCache(this);
    caches.add(cache);
    return cache;
  }

  /// Applies a batch atomically. Each operation takes the next sequence, and a new shard's first
  /// sequence is 1.
  ///
  /// @return the sequence of the first operation
  public long write(WriteBatch batch) {
    return write(batch, NO_NOTES);
  }

  /// Like [#write(WriteBatch)], with extra entries that share the sequence of the last operation.
  ///
  /// @param notes the extra entries, whose keys must differ from each other and from the batch's
  public long write(WriteBatch batch, WriteBatch notes) {
    checkWritable();
    beforeWrite.accept(batch);
    long first = visible + 1;
    var memtable = view.active();
    for (int i = 0; i < batch.size(); i++) {
      batch.addTo(memtable, i, first + i);
    }
    for (int i = 0; i < notes.size(); i++) {
      notes.addTo(memtable, i, first + batch.size() - 1);
    }
    visible = first + batch.size() - 1;
    for (var cache : caches) {
      cache.invalidate(batch);
      cache.invalidate(notes);
    }
    return first;
  }

  /// Makes later writes get sequences above this one. The next flush makes that durable.
  public void skipTo(long sequence) {
    checkWritable();
    visible = Math.max(visible, sequence);
  }

  /// Records that the log is applied up to this position. The writer calls it once after each log
  /// entry, also after an entry without writes.
  public void advance(LogPosition position) {
    checkWritable();
    applied = position;
  }

  public LogPosition applied() {
    return applied;
  }

  /// Returns the log position of the last completed flush, to which a crash resets the shard.
  public LogPosition durable() {
    return durable;
  }

  public long lastSequence() {
    return visible;
  }

  /// Returns the opaque metadata that the caller saved with the last flush; empty before the first.
  public Bytes attachment() {
    return attachment;
  }

  /// Returns the newest value of a key, even if it has expired, or null if it is absent or deleted.
  ///
  /// @throws StorageException.Corruption when the table that has it is damaged
  public @Nullable Versioned get(Bytes key) {
    var found = new Entry();
    return get(key.array(), found) ? Versioned.of(found) : null;
  }

  /// Looks up the newest value of a key without copying or allocating.
  ///
  /// @return whether the key has a value, which `found` then points at until it is reused
  public boolean get(byte[] key, Entry found) {
    while (true) {
      long sequence = visible;
      var now = view;
      if (state == State.CLOSED) {
        throw new StorageException.Closed("shard " + name);
      }
      try {
        return now.get(key, sequence, found) && !found.tombstone();
      } catch (TableGoneException e) {
        // A compaction has replaced the table. Retry with the newer view.
        Thread.onSpinWait();
      } catch (IOException e) {
        throw StorageException.of(e, "reading");
      }
    }
  }

  public Snapshot snapshot() {
    while (true) {
      var position = applied;
      var now = retainedView();
      long sequence = visible;
      // If the view was current before and after the sequence was read, it has all writes up to
      // that sequence.
      if (now.equals(view)) {
        return new Snapshot(now, sequence, position);
      }
      now.release();
    }
  }

  /// Whether the active memtable should be flushed, because it is full or the engine's memtables
  /// together are near their budget. Only the writer thread may call this.
  public boolean wantsRotation() {
    long bytes = activeBytes();
    if (bytes >= memtableBytesMax()) {
      return true;
    }
    if (bytes < nextBudgetCheckBytes) {
      return false;
    }
    boolean wanted = engine.wantsRotation(bytes);
    nextBudgetCheckBytes = wanted ? 0 : bytes + engine.bytesBetweenBudgetChecks();
    return wanted;
  }

  /// Returns the size at which a memtable is full.
  public long memtableBytesMax() {
    return engine.options().memtableBytesMax();
  }

  /// Freezes the memtable and flushes it in the background. The tables, the applied log position,
  /// the last sequence and `attachment` (the caller's metadata) become durable in one step. The
  /// writer calls this between log entries. It blocks while two memtables await their flush.
  public void rotate(Bytes attachment) {
    var _ = seal(attachment, OnFullDisk.WAIT);
  }

  /// Starts a flush of the memtable like [#rotate], but throws instead of waiting for disk space.
  ///
  /// @throws StorageException.DiskFull if two sealed memtables wait for room; nothing has changed
  void rotateIfThereIsRoom(Bytes attachment) {
    var _ = seal(attachment, OnFullDisk.REFUSE);
  }

  /// Flushes the memtable with the caller's metadata `attachment`, and waits until it is durable.
  ///
  /// @throws StorageException.DiskFull if the disk is full; the flush is retried in the background
  public void flush(Bytes attachment) {
    var mine = seal(attachment, OnFullDisk.REFUSE);
    lock.lock();
    try {
      while (sealed.contains(mine)) {
        checkWritable();
        if (diskFull != null) {
          throw diskFull;
        }
        engine.background().await(changed);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Starts background rewrites of tables, to drop entries that have expired or that flushed writes
  /// have deleted or replaced. That needs little room but much work, so it is meant for a full
  /// disk. It skips tables that a [#checkpoint] links, because their files would stay.
  public void reclaim() {
    upkeep.reclaim();
  }

  /// Returns how many bytes [#reclaim] has found dead in tables that a checkpoint links.
  public long deadBytesInCheckpoints() {
    return upkeep.deadBytesInCheckpoints();
  }

  /// Stops the table rewrites that [#reclaim] began to free disk space. Normal compactions go on.
  public void stopReclaiming() {
    upkeep.stopReclaiming();
  }

  /// Makes a hard-linked copy of the durable state that [Engine#openShard] can open, on the same
  /// file system. It is complete and durable when this returns.
  ///
  /// @param target must not exist yet
  public void checkpoint(Path target) {
    if (!upkeep.begins()) {
      throw new StorageException.Closed("shard " + name);
    }
    try {
      checkpointWhileOpen(target);
    } finally {
      upkeep.ends();
    }
  }

  private void checkpointWhileOpen(Path target) {
    LiveTables live;
    ReadView held;
    commit.lock();
    try {
      live = files.live();
      held = retainedView();
    } finally {
      commit.unlock();
    }
    try {
      files.checkpoint(live, target);
    } catch (IOException e) {
      throw StorageException.of(e, "checkpoint of shard " + name);
    } finally {
      held.release();
    }
  }

  /// Verifies a table in which the reader of a checkpoint or a snapshot has met an error, and fails
  /// the shard if it is damaged. A table that a compaction has replaced no longer matters to it.
  ///
  /// @return whether the shard is still in service
  public boolean scrub(String tableFileName) {
    Scrub.verify(this, tableFileName);
    return isOpen();
  }

  /// Returns the write pressure, from 0 (none) to 1 (stop writing): the highest of those from this
  /// shard's memtables, its level 0, and the engine's memtable budget. It is 1 if a flush has found
  /// the disk full, or the shard has failed or closed.
  public double pressure() {
    if (diskFull != null || state != State.OPEN) {
      return 1;
    }
    var options = engine.options();
    var now = view;
    double active = (double) now.active().bytes() / options.memtableBytesMax();
    double memtables = (now.sealed().size() - 1 + active) / SEALED_MAX;
    double budget = (double) engine.memtableBytes() / options.memtableBudgetBytes() - 1;
    return Math.clamp(Math.max(memtables, Math.max(levelZeroPressure(), budget)), 0, 1);
  }

  /// Returns the part of [#pressure] that comes from compactions that fall behind, from 0 to 1.
  public double levelZeroPressure() {
    int trigger = engine.options().levelZeroTablesMax();
    return Math.clamp((double) (levelZeroTables() - trigger) / (4 * trigger), 0, 1);
  }

  int levelZeroTables() {
    return view.version().level(0).size();
  }

  public ShardStats stats() {
    var now = view;
    var levels =
        IntStream.range(0, Version.LEVELS)
            .mapToObj(level ->
                new ShardStats.Level(now.version().level(level).size(), now.version().bytes(level)))
            .toList();
    return upkeep.stats(now.memtableBytes(), now.sealed().size(), levels);
  }

  /// Returns the total bytes of the shard's SSTables, or empty if `keys` rejects the first or last
  /// key of any of them.
  public OptionalLong bytesOf(Predicate<Entry> keys) {
    var tables = view.version().tables().map(Table::info).toList();
    return tables.stream().allMatch(table -> table.endsIn(keys))
        ? OptionalLong.of(tables.stream().mapToLong(TableInfo::bytes).sum())
        : OptionalLong.empty();
  }

  /// Closes without a flush, and waits for background work on this shard. Open snapshots stay
  /// readable until the shard's directory is opened again, replaced or dropped.
  @Override
  public void close() {
    closing.lock();
    try {
      closeOnce();
    } finally {
      closing.unlock();
    }
  }

  private void closeOnce() {
    lock.lock();
    try {
      if (state == State.CLOSED) {
        return;
      }
      state = State.CLOSED;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    caches.forEach(LiveKeyCache::leaveBudget);
    upkeep.awaitEnd();
    view.release();
    try {
      files.close();
    } catch (IOException e) {
      throw StorageException.of(e, "closing shard " + name);
    } finally {
      // Only after this may the directory be opened again.
      engine.closed(this);
    }
  }

  String name() {
    return name;
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  long activeBytes() {
    return view.active().bytes();
  }

  long memtableBytes() {
    return view.memtableBytes();
  }

  @Nullable SealedMemtable oldestSealed() {
    lock.lock();
    try {
      return sealed.peekFirst();
    } finally {
      lock.unlock();
    }
  }

  /// Retains and returns the current set of tables. The caller must release it.
  Version retainedVersion() {
    return retainedView().version();
  }

  /// Makes a manifest edit durable and shows its result to readers.
  ///
  /// @param warmers the cache warmers of the added tables, if any were prepared
  /// @param flushed the memtable whose entries the edit adds as tables; null for a compaction
  void publish(VersionEdit edit, List<CacheWarmer> warmers, @Nullable SealedMemtable flushed)
      throws IOException {
    commit.lock();
    try {
      show(files.commit(edit, warmers), flushed);
    } finally {
      commit.unlock();
    }
  }

  boolean diskIsFull() {
    return diskFull != null;
  }

  /// Records that a flush found the disk full. Tells the listener unless that is already recorded.
  void diskIsFull(StorageException.DiskFull cause) {
    boolean already = diskIsFull();
    change(() -> diskFull = cause);
    if (!already) {
      engine.listener().failed(name, cause);
    }
  }

  /// Fails the shard after an error or a damaged table: later writes throw. Tells the listener.
  void fail(StorageException cause) {
    change(() -> {
      failure = cause;
      state = state == State.CLOSED ? State.CLOSED : State.FAILED;
    });
    engine.listener().failed(name, cause);
  }

  private void change(Runnable how) {
    lock.lock();
    try {
      how.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void show(Version next, @Nullable SealedMemtable flushed) {
    ReadView before;
    lock.lock();
    try {
      before = view;
      diskFull = null;
      if (flushed == null) {
        view = before.afterCompaction(next);
      } else {
        view = before.afterFlush(next);
        attachment = Bytes.wrap(flushed.state().attachment());
        durable = flushed.position();
        sealed.removeFirst();
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
    before.release();
  }

  private SealedMemtable seal(Bytes attachment, OnFullDisk onFullDisk) {
    lock.lock();
    try {
      checkWritable();
      while (sealed.size() >= SEALED_MAX) {
        if (diskFull != null && onFullDisk == OnFullDisk.REFUSE) {
          throw diskFull;
        }
        engine.background().await(changed);
        checkWritable();
      }
      nextBudgetCheckBytes = 0;
      var at = applied;
      var durableState =
          new DurableState(at.term(), at.index(), at.timestampMs(), visible, attachment.toArray());
      var mine = new SealedMemtable(view.active(), durableState);
      sealed.addLast(mine);
      view = view.afterRotation();
      upkeep.flushSoon();
      return mine;
    } finally {
      lock.unlock();
    }
  }

  private ReadView retainedView() {
    while (true) {
      if (state == State.CLOSED) {
        throw new StorageException.Closed("shard " + name);
      }
      var now = view;
      if (now.tryRetain()) {
        return now;
      }
      Thread.onSpinWait();
    }
  }

  private void checkWritable() {
    switch (state) {
      case OPEN -> {}
      case FAILED -> throw new StorageException.Failed("shard " + name + " has failed", failure);
      case CLOSED -> throw new StorageException.Closed("shard " + name);
    }
  }
}
