package io.ringhold.storage.sstable;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.ReadMode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A reference-counted SSTable. It is opened when it is read, and closed by the [TableCache] or
/// when the last version that lists it is gone. In the latter case it is deleted if a durable edit
/// has removed it.
public final class Table extends ClockCache.Member {
  private final TableDirectory directory;
  private final TableFile file;
  private final TableInfo info;
  private final BlockCache cache;
  private final AtomicInteger holders = new AtomicInteger();
  private volatile boolean obsolete;
  private volatile boolean gone;
  private volatile @Nullable OpenTable open;

  public Table(TableDirectory directory, TableInfo info, BlockCache cache) {
    this(directory, info, directory.path().resolve(info.fileName()), cache);
  }

  private Table(TableDirectory directory, TableInfo info, Path path, BlockCache cache) {
    this.directory = directory;
    file = new TableFile(directory, path, info.id());
    this.info = info;
    this.cache = cache;
  }

  /// Returns the table in a file of any name, with metadata from the file instead of a manifest.
  public static Table of(FileSystem files, Path file) throws IOException {
    var directory = new TableDirectory(files, file.resolveSibling(""), TableCache.unbounded());
    return new Table(directory, OpenTable.describe(files, file), file, new BlockCache(0));
  }

  public TableInfo info() {
    return info;
  }

  public Path path() {
    return file.path();
  }

  /// Looks for a key, deletes included.
  ///
  /// @param hash the [Keys#hash] of the key
  /// @return whether the table has the key, whose entry `found` then points at
  /// @throws TableGoneException when the caller did not retain the table and it has been deleted
  public boolean get(byte[] key, long hash, Entry found) throws IOException {
    markUsed();
    var table = open;
    // Ask the filter first, because that is faster than comparing keys and mostly says no.
    var answer = table == null ? PagedFilter.Answer.NOT_CACHED : table.askCache(hash);
    if (answer == PagedFilter.Answer.NO || !info.covers(key)) {
      return false;
    }
    try {
      return opened().get(key, hash, answer, found);
    } catch (IOException e) {
      throw gone ? new TableGoneException(path()) : e;
    }
  }

  public EntryCursor cursor(Span span) throws IOException {
    return new TableCursor(opened(), CachePolicy.ASKED, span);
  }

  /// Returns a cursor that does not fill the block cache, so that compactions evict no hot blocks.
  public EntryCursor cursorPastCache(Span span) throws IOException {
    return new TableCursor(opened(), CachePolicy.ONCE, span);
  }

  /// Whether the key is within the table's key range, and the block that would hold it is cached.
  boolean isCached(byte[] key) {
    var table = open;
    return table != null && info.covers(key) && table.isCached(key);
  }

  /// Reads the whole file from disk, bypassing the cache, and verifies it.
  ///
  /// @throws CorruptFileException when something in it is not what was written
  public void check() throws IOException {
    try (var again = OpenTable.open(directory.files(), path(), info, new BlockCache(0))) {
      for (int number = 0; number < again.index().pages(); number++) {
        var page = again.index().page(number, CachePolicy.ONCE);
        for (int slot = 0; slot < page.count(); slot++) {
          var _ = again.block(page, slot, CachePolicy.ONCE);
        }
      }
    }
  }

  /// Whether the table is closed, because neither the shard nor any snapshot refers to it any more.
  public boolean isGone() {
    return gone;
  }

  public void retain() {
    holders.incrementAndGet();
  }

  /// Retains the table if its shard still lists it, and returns whether it did.
  public boolean tryRetainLive() {
    return !obsolete && holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  public void release() {
    if (holders.decrementAndGet() == 0) {
      dispose();
    }
  }

  /// Marks the table as removed from the manifest, so that the last release deletes its file.
  public void becomeObsolete() {
    obsolete = true;
  }

  /// Returns the table's reader, opening it if needed. The reader stays usable after an eviction.
  OpenTable opened() throws IOException {
    markUsed();
    var table = open;
    if (table == null) {
      table = publish(read());
      directory.tableCache().tables().shrink();
    }
    return table;
  }

  /// Builds a reader from the file's metadata, index and filter. It holds no monitor, or the thread
  /// that applies the log could wait for a request that is queued for the disk.
  private OpenTable read() throws IOException {
    ReadMode.requireDiskAccess();
    try {
      return OpenTable.read(path(), file, info, cache);
    } catch (CorruptFileException e) {
      throw directory.isLeft() ? new TableGoneException(path()) : e;
    }
  }

  /// Installs `read` as the table's reader and returns it, unless another thread was first. Then it
  /// returns that thread's reader.
  private synchronized OpenTable publish(OpenTable read) throws TableGoneException {
    var table = open;
    if (table == null && !gone) {
      open = read;
      directory.tableCache().tables().add(this, read.heapBytes());
      return read;
    }
    read.leaveBlockCache();
    if (table == null) {
      throw new TableGoneException(path());
    }
    return table;
  }

  @Override
  synchronized void evict() {
    var table = open;
    open = null;
    if (table != null) {
      table.leaveBlockCache();
    }
  }

  private synchronized void dispose() {
    gone = true;
    directory.tableCache().tables().remove(this);
    evict();
    file.close();
    try {
      if (obsolete) {
        directory.delete(path());
      }
    } catch (IOException e) {
      // Nobody reads it any more, and the next start of the shard deletes what no manifest lists.
    }
  }
}
