package io.ringhold.storage.sstable;

import io.ringhold.storage.io.FileSystem;
import java.io.IOException;
import java.nio.file.Path;

/// The directory of a shard's tables, for as long as the shard is open. Whoever still reads tables
/// after that must delete nothing: another shard may be there by now, with files of the same names.
/// What is left behind is deleted when the directory is next opened as a shard.
public final class TableDirectory {
  private final FileSystem files;
  private final Path path;
  private final TableCache tableCache;
  private volatile boolean left;

  public TableDirectory(FileSystem files, Path path, TableCache tableCache) {
    this.files = files;
    this.path = path;
    this.tableCache = tableCache;
  }

  /// Marks the shard as closed. After this returns, no table file is deleted through this object.
  public synchronized void leave() {
    left = true;
  }

  /// Takes no lock, because gets call it, and must not wait while [#delete] unlinks a large file.
  boolean isLeft() {
    return left;
  }

  synchronized void delete(Path table) throws IOException {
    if (!left) {
      files.delete(table);
    }
  }

  FileSystem files() {
    return files;
  }

  TableCache tableCache() {
    return tableCache;
  }

  Path path() {
    return path;
  }
}
