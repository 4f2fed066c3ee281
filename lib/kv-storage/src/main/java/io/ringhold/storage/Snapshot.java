package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.manifest.LevelCursor;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.memtable.Memtable;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A thread-safe, point-in-time read view of a shard. It keeps replaced tables on disk and flushed
/// memtables in memory until it is closed.
public final class Snapshot implements AutoCloseable {
  private final ReadView view;
  private final long sequence;
  private final LogPosition position;
  private final AtomicBoolean closed = new AtomicBoolean();

  /// Takes over the caller's reference to the view, and releases it on close.
  Snapshot(ReadView view, long sequence, LogPosition position) {
    this.view = view;
    this.sequence = sequence;
    this.position = position;
  }

  public @Nullable Versioned get(Bytes key) {
    checkOpen();
    try {
      var found = new Entry();
      return view.get(key.array(), sequence, found) ? Versioned.of(found) : null;
    } catch (IOException e) {
      throw StorageException.of(e, "reading");
    }
  }

  /// Returns a cursor over a range, which shows expired values too. The cursor must be closed.
  public Cursor scan(KeyRange range, Direction direction) {
    return scan(range, direction, Long.MIN_VALUE);
  }

  /// Returns a cursor over a range. It must be closed, and may outlive the snapshot.
  ///
  /// @param nowMs the cursor skips the values that have expired by this time
  public Cursor scan(KeyRange range, Direction direction, long nowMs) {
    return scan(direction.span(range), nowMs, Table::cursor);
  }

  /// Like a forward [#scan], for a single pass over much data. It does not fill the block cache.
  public Cursor scanPastCache(KeyRange range, long nowMs) {
    return scan(Direction.FORWARD.span(range), nowMs, Table::cursorPastCache);
  }

  private Cursor scan(Span span, long nowMs, LevelCursor.Opener opener) {
    checkOpen();
    if (!view.tryRetain()) {
      throw new StorageException.Closed("the snapshot");
    }
    try {
      return new SnapshotCursor(view, view.cursor(span, sequence, opener), nowMs);
    } catch (IOException e) {
      view.release();
      throw StorageException.of(e, "scanning");
    }
  }

  /// Returns an estimator for a range. Creating it opens only tables that cross the range's ends.
  public RangeEstimator estimator(KeyRange range) {
    checkOpen();
    try {
      return new RangeEstimator(view, sequence, Direction.FORWARD.span(range));
    } catch (IOException e) {
      throw StorageException.of(e, "sampling");
    }
  }

  /// A cursor that shows deletes and expired values, too. It must not outlive the snapshot.
  EntryCursor entries(KeyRange range) throws IOException {
    checkOpen();
    return view.cursor(Direction.FORWARD.span(range), sequence, Table::cursor);
  }

  /// Returns a new snapshot, which must be closed, without the SSTables whose writes all have a
  /// sequence up to `version`. Only keys written after `version` are sure to read the same in it.
  public Snapshot withoutTablesUpTo(long version) {
    checkOpen();
    var levels =
        IntStream.range(0, Version.LEVELS)
            .mapToObj(level ->
                view.version().level(level).stream()
                    .filter(table -> table.info().properties().sequenceMax() > version)
                    .toList())
            .toList();
    return new Snapshot(
        new ReadView(view.active(), view.sealed(), Version.of(levels)), sequence, position);
  }

  /// Returns an equal snapshot, which must be closed, with its own copy of the unflushed entries.
  /// Just after a flush these are few, whereas the shard's memtable grows on to its full size.
  public Snapshot withCopyOfMemtables() {
    checkOpen();
    try {
      var copy =
          Memtable.copyOf(view.memtableCursor(Direction.FORWARD.span(KeyRange.all()), sequence));
      if (!view.tryRetain()) {
        throw new StorageException.Closed("the snapshot");
      }
      return new Snapshot(new ReadView(copy, List.of(), view.version()), sequence, position);
    } catch (IOException e) {
      throw StorageException.of(e, "copying the memtables");
    }
  }

  /// Returns the size of each SSTable that the snapshot keeps on disk, by the table's id.
  public Map<UUID, Long> tableBytes() {
    return view.version()
        .tables()
        .map(Table::info)
        .collect(Collectors.toMap(table -> table.id().uuid(), TableInfo::bytes));
  }

  /// Returns the size of the memtables that the snapshots retain, counting shared ones once.
  public static long memtableBytes(Stream<Snapshot> snapshots) {
    return snapshots
        .flatMap(one -> Stream.concat(Stream.of(one.view.active()), one.view.sealed().stream()))
        .distinct()
        .mapToLong(Memtable::bytes)
        .sum();
  }

  /// Returns the sequence of the last write that the snapshot includes.
  public long sequence() {
    return sequence;
  }

  /// Returns a Raft log position such that the snapshot has all writes up to it, and perhaps more.
  public LogPosition position() {
    return position;
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      view.release();
    }
  }

  private void checkOpen() {
    if (closed.get()) {
      throw new StorageException.Closed("the snapshot");
    }
  }
}
