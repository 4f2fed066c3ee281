package io.ringhold.storage.sstable;

import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.ReadFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The file of a [Table]. The [TableCache] may close it between two reads, and the next read opens
/// it again.
final class TableFile extends ClockCache.Member implements ReadFile {
  private final TableDirectory directory;
  private final Path path;
  private final TableId id;
  private @Nullable ReadFile open;

  /// The number of reads in progress. An eviction leaves it to the last of them to close the file.
  private int readers;

  private boolean cached;
  private boolean closed;

  TableFile(TableDirectory directory, Path path, TableId id) {
    this.directory = directory;
    this.path = path;
    this.id = id;
  }

  Path path() {
    return path;
  }

  @Override
  public long size() throws IOException {
    var file = acquire();
    try {
      return file.size();
    } finally {
      release();
    }
  }

  @Override
  public byte[] read(long offset, int length) throws IOException {
    var file = acquire();
    try {
      return file.read(offset, length);
    } finally {
      release();
    }
  }

  /// Returns the open file, which the caller must [#release]. If the file must be opened, that is
  /// done without the monitor, so that no reader waits for another reader's disk access.
  @SuppressWarnings("ReferenceEquality") // Two handles of one file must each be closed.
  private ReadFile acquire() throws IOException {
    if (retain(null) instanceof ReadFile file) {
      return file;
    }
    var opened = openFile();
    ReadFile file = null;
    try {
      file = Objects.requireNonNull(retain(opened));
    } finally {
      if (opened != file) {
        opened.close();
      }
    }
    directory.tableCache().files().shrink();
    return file;
  }

  /// Counts a read in progress and returns the open file. If none is open, `opened` becomes that
  /// file. Returns null, and counts nothing, if `opened` is null too.
  private synchronized @Nullable ReadFile retain(@Nullable ReadFile opened)
      throws TableGoneException {
    if (closed) {
      throw new TableGoneException(path);
    }
    open = open == null ? opened : open;
    if (open != null) {
      readers++;
      markUsed();
      if (!cached && opened != null) {
        cached = true;
        directory.tableCache().files().add(this, 1);
      }
    }
    return open;
  }

  private ReadFile openFile() throws IOException {
    ReadFile file;
    try {
      file = directory.files().open(path);
    } catch (NoSuchFileException _) {
      throw directory.isLeft()
          ? new TableGoneException(path)
          : new CorruptFileException(path, 0, "the manifest lists it, but there is no such file");
    }
    try {
      // Once the shard is closed, the name may belong to a table of another shard. Reading that
      // would fail a checksum, and report damage where there is none.
      if (directory.isLeft() && !hasId(file)) {
        throw new TableGoneException(path);
      }
      return file;
    } catch (IOException e) {
      file.close();
      throw e;
    }
  }

  private boolean hasId(ReadFile file) throws IOException {
    try {
      return OpenTable.footer(path, file).id().equals(id);
    } catch (CorruptFileException _) {
      return false;
    }
  }

  private synchronized void release() {
    readers--;
    closeIfUnused();
  }

  @Override
  synchronized void evict() {
    cached = false;
    closeIfUnused();
  }

  /// Closes the file for good, as soon as the reads in progress have ended.
  @Override
  public synchronized void close() {
    closed = true;
    directory.tableCache().files().remove(this);
    evict();
  }

  private void closeIfUnused() {
    if (open != null && readers == 0 && !cached) {
      try {
        open.close();
      } catch (IOException _) {
        // The file was only read, so nothing is lost.
      }
      open = null;
    }
  }
}
