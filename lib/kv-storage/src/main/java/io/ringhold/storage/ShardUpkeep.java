package io.ringhold.storage;

import io.ringhold.storage.compaction.CancelledException;
import io.ringhold.storage.compaction.Compaction;
import io.ringhold.storage.compaction.CompactionPicker;
import io.ringhold.storage.compaction.Compactor;
import io.ringhold.storage.compaction.Reclaimer;
import io.ringhold.storage.compaction.TableOutput;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.NoSpaceException;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.manifest.VersionEdit;
import io.ringhold.storage.sstable.CacheWarmer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs the background work of one shard: flushes its memtables in order, and compacts its tables.
final class ShardUpkeep {
  private final Shard shard;
  private final Engine engine;
  private final ShardFiles files;
  private final CompactionFilter kept;
  private final CompactionPicker picker;
  private final Compactor compactor;
  private final Reclaimer reclaimer;
  private final SerialTask flushing;
  private final SerialTask compacting;
  private final IdleTimer idleTimer;

  /// Keeps the shard open during background work, which holds the read lock. Closing takes the
  /// write lock and never releases it.
  private final ReentrantReadWriteLock running = new ReentrantReadWriteLock();

  private final LongAdder flushes = new LongAdder();
  private final LongAdder compactions = new LongAdder();
  private final LongAdder bytesWritten = new LongAdder();

  /// A compaction whose tables are written but whose manifest edit is not committed yet, as on a
  /// full disk. Only [#compacting] uses it.
  private @Nullable Finished finished;

  /// Whether the last compaction found too little disk space. Only the compaction task uses it.
  private boolean waitsForRoom;

  /// Whether the compaction task skipped its last run, for a shard with more tables in level 0.
  private boolean hasYielded;

  private final AtomicBoolean isPassAsked = new AtomicBoolean();
  private volatile boolean isReclaiming;

  private record Finished(Compaction compaction, VersionEdit edit) {}

  private interface Step {
    void run() throws IOException;
  }

  ShardUpkeep(Shard shard, Engine engine, ShardFiles files, CompactionFilter kept) {
    this.shard = shard;
    this.engine = engine;
    this.files = files;
    this.kept = kept;
    var options = engine.options();
    picker =
        new CompactionPicker(
            options.levelZeroTablesMax(), options.partitionBytesMin(), options.tableBytesMax());
    var background = engine.background();
    var rate = engine.writeRate();
    compactor =
        new Compactor(
            output(options.flushedTableBytesMax(), rate::flushed),
            output(options.tableBytesMax(), bytes -> rate.compacted(bytes, () -> !shard.isOpen())),
            options.threads(),
            slice -> background.compact(slice, Duration.ZERO));
    reclaimer = new Reclaimer(compactor.merged(), options.tableBytesMax(), files::isInCheckpoint);
    flushing = new SerialTask(background::flush, this::flush);
    compacting = new SerialTask(background::compact, this::compact);
    idleTimer = new IdleTimer(background, flushes::sum, this::compactSoon);
  }

  private TableOutput output(long tableBytesMax, LongConsumer wrote) {
    return new TableOutput(
        engine.files(),
        files.directory(),
        engine::blockBytes,
        tableBytesMax,
        files::nextNumber,
        () -> !shard.isOpen(),
        wrote);
  }

  void flushSoon() {
    flushing.ask(Duration.ZERO);
  }

  void compactSoon() {
    compacting.ask(Duration.ZERO);
  }

  void reclaim() {
    isReclaiming = true;
    isPassAsked.set(true);
    compactSoon();
  }

  long deadBytesInCheckpoints() {
    return isReclaiming ? reclaimer.deadBytesInCheckpoints() : 0;
  }

  void stopReclaiming() {
    isReclaiming = false;
  }

  /// Begins work on the shard's files. The shard does not finish closing until [#ends] is called.
  ///
  /// @return false if the shard is closed, and then the work must not run
  boolean begins() {
    return running.readLock().tryLock();
  }

  void ends() {
    running.readLock().unlock();
  }

  /// Waits until all running work has ended, and keeps any more from starting.
  void awaitEnd() {
    running.writeLock().lock();
  }

  ShardStats stats(long memtableBytes, int sealed, List<ShardStats.Level> levels) {
    return new ShardStats(
        memtableBytes, sealed, levels, flushes.sum(), compactions.sum(), bytesWritten.sum());
  }

  private void flush() {
    run(
        this::flushOldest,
        full -> {
          shard.diskIsFull(full);
          flushing.ask(pause());
        });
  }

  private void compact() {
    // Let a shard with a larger backlog go first, but never twice in a row. Otherwise frequent
    // restarts could starve the shards that open last.
    hasYielded =
        !hasYielded
            && engine.levelZeroTablesMost()
                > Math.max(picker.levelZeroStepTables(), shard.levelZeroTables());
    if (hasYielded) {
      compactSoon();
      return;
    }
    run(
        this::compactOnce,
        full -> {
          // Writes go on: flushes need much less room.
          if (!waitsForRoom) {
            engine.listener().failed(shard.name(), full);
          }
          waitsForRoom = true;
          compacting.ask(pause());
        });
  }

  private Duration pause() {
    return engine.options().diskFullPause();
  }

  /// Runs a flush or compaction. A full disk goes to `onFullDisk`; other errors fail the shard.
  private void run(Step step, Consumer<StorageException.DiskFull> onFullDisk) {
    if (!begins()) {
      return;
    }
    try {
      if (shard.isOpen()) {
        step.run();
      }
    } catch (CancelledException | StorageException.Closed e) {
      // The shard is closing or has failed. A cancelled write has deleted its own tables.
    } catch (NoSpaceException e) {
      onFullDisk.accept(new StorageException.DiskFull(e));
    } catch (IOException e) {
      shard.fail(StorageException.of(e, "background work on shard " + shard.name()));
    } catch (RuntimeException | Error e) {
      shard.fail(new StorageException.Failed("background work on shard " + shard.name(), e));
    } finally {
      ends();
    }
  }

  private void flushOldest() throws IOException {
    var oldest = shard.oldestSealed();
    if (oldest == null) {
      return;
    }
    long begin = System.nanoTime();
    var edit = oldest.edit();
    if (edit == null) {
      if (shard.diskIsFull()) {
        checkRoomFor("a flush", oldest.memtable().bytes());
      }
      edit =
          new VersionEdit(
              oldest.state(),
              List.of(),
              compactor.flush(oldest.memtable(), oldest.state().timestampMs()));
      oldest.written(edit);
    }
    shard.publish(edit, List.of(), oldest);
    flushes.increment();
    bytesWritten.add(bytes(edit));
    engine.listener().flushed(shard.name(), oldest.position(), bytes(edit), since(begin));
    if (shard.oldestSealed() != null) {
      flushSoon();
    }
    compactSoon();
  }

  private void compactOnce() throws IOException {
    long begin = System.nanoTime();
    var done = finished;
    if (done == null) {
      done = write();
    }
    if (done == null) {
      return;
    }
    finished = done;
    publish(done);
    waitsForRoom = false;
    compactions.increment();
    long bytes = done.compaction().onlyMoves() ? 0 : bytes(done.edit());
    bytesWritten.add(bytes);
    engine.listener().compacted(shard.name(), done.compaction().level(), bytes, since(begin));
    compactSoon();
  }

  private void publish(Finished done) throws IOException {
    var warmers = new ArrayList<CacheWarmer>();
    try {
      // Skip the warming on a full disk, where each of many retries would read the tables.
      if (!done.compaction().onlyMoves() && !waitsForRoom) {
        for (var added : done.edit().added()) {
          warmers.add(files.warmer(added.table()));
          warmers.getLast().prepare(done.compaction().base());
        }
      }
      shard.publish(done.edit(), warmers, null);
      finished = null;
      for (var warmer : warmers) {
        warmer.finish();
      }
    } finally {
      warmers.forEach(CacheWarmer::close);
    }
  }

  private @Nullable Finished write() throws IOException {
    Version version = shard.retainedVersion();
    try {
      // Every reader of the result has applied the log at least up to the durable position.
      long durableMs = shard.durable().timestampMs();
      // It is read second, because the horizon of an older flush may not cover a newer time.
      var attachment = shard.attachment();
      long nowMs = Math.min(durableMs, kept.expiryHorizonMs(attachment));
      var keys = kept.of(attachment);
      if (!isReclaiming) {
        reclaimer.endPass();
      } else if (!reclaimer.isInPass() && isPassAsked.getAndSet(false)) {
        reclaimer.beginPass(version);
      }
      try {
        long roomBytes = freeBytes() - engine.options().spareDiskBytes();
        if (picker.pick(version, keys, nowMs, roomBytes, idleTimer::checkIdle)
            instanceof Compaction picked) {
          return merge(version, picked, keys, nowMs);
        }
      } catch (NoSpaceException e) {
        if (!reclaimer.isInPass()) {
          throw e;
        }
      }
      return reclaimer.isInPass() ? reclaimNext(version, keys, nowMs) : null;
    } finally {
      version.release();
    }
  }

  private Finished merge(Version version, Compaction compaction, Predicate<Entry> keys, long nowMs)
      throws IOException {
    long reserved = compaction.onlyMoves() ? 0 : compaction.inputBytes();
    long ofAll = engine.mergingBytes().addAndGet(reserved);
    try {
      if (reserved > 0) {
        checkRoomFor("a merge of tables", ofAll + engine.options().spareDiskBytes());
      }
      waitsForRoom = false;
      return new Finished(compaction, compactor.compact(version, compaction, keys, nowMs));
    } finally {
      engine.mergingBytes().addAndGet(-reserved);
    }
  }

  private @Nullable Finished reclaimNext(Version version, Predicate<Entry> keys, long nowMs)
      throws IOException {
    compactSoon(); // The pass goes on also if this table is clean, or does not fit.
    if (!(reclaimer.next(version, keys, nowMs)
        instanceof Reclaimer.Rewrite(var compaction, var liveBytes))) {
      return null;
    }
    // While a snapshot or a checkpoint holds old tables, a rewrite may take more room than it
    // frees.
    long spareBytes =
        reclaimer.isHeldUp() || compaction.inputs().anyMatch(files::isInCheckpoint)
            ? 2 * engine.options().spareDiskBytes()
            : engine.options().tableBytesMax() / 4;
    long ofAll = engine.mergingBytes().addAndGet(liveBytes);
    try {
      if (liveBytes > 0) {
        checkRoomFor("the rewrite of a table", ofAll + spareBytes);
      }
      return new Finished(compaction, reclaimer.write(version, compaction, keys, nowMs));
    } finally {
      engine.mergingBytes().addAndGet(-liveBytes);
    }
  }

  /// Throws unless this many bytes are free. Background work must not fill the disk, because the
  /// log grows and memtables are flushed while a compaction runs.
  private void checkRoomFor(String what, long bytes) throws IOException {
    long free = freeBytes();
    if (free < bytes) {
      throw new NoSpaceException(
          "%s waits until %d bytes are free, now it is %d".formatted(what, bytes, free));
    }
  }

  private long freeBytes() throws IOException {
    return engine.files().usableBytes(files.directory());
  }

  private static long bytes(VersionEdit edit) {
    return edit.added().stream().mapToLong(added -> added.table().bytes()).sum();
  }

  private static Duration since(long begin) {
    return Duration.ofNanos(System.nanoTime() - begin);
  }
}
