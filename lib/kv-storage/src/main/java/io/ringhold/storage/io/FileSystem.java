package io.ringhold.storage.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The engine's interface to the disk. Files are written once, front to back, and never changed,
/// except the segments of a write-ahead log, which are filled with zeros and then overwritten.
///
/// Nothing is durable before it is asked for: bytes by [AppendFile#sync], names (created, renamed,
/// linked, deleted) by [#syncDirectory] of the directory that holds them. A full disk is reported
/// as [NoSpaceException].
public interface FileSystem {

  /// Creates a file that must not exist yet.
  AppendFile create(Path file) throws IOException;

  /// Preallocates a file of zeros for [#writeOver]. Its bytes are durable when this returns, so
  /// that overwriting them needs no more space and no change of the file's metadata.
  void createZeros(Path file, long bytes) throws IOException;

  /// Overwrites the start of a file with `head`, which is durable when this returns. Returns the
  /// file, open for overwriting the bytes after that.
  AppendFile writeOver(Path file, byte[] head) throws IOException;

  ReadFile open(Path file) throws IOException;

  /// Returns the counters of slow, pending and refused reads. All are 0 without a [ReadPool].
  default ReadStats readStats() {
    return ReadStats.NONE;
  }

  /// Renames atomically. It replaces a file at `to`, but moves a directory only to a free name.
  void rename(Path from, Path to) throws IOException;

  void link(Path existing, Path link) throws IOException;

  /// Deletes a file or an empty directory; nothing happens when there is none.
  void delete(Path path) throws IOException;

  boolean exists(Path path);

  /// The names in a directory, sorted.
  List<String> list(Path directory) throws IOException;

  /// Creates a directory and its missing parents, and makes the new names durable.
  void createDirectories(Path directory) throws IOException;

  void syncDirectory(Path directory) throws IOException;

  long usableBytes(Path directory) throws IOException;

  /// Returns how many files and sockets the process may have open at once.
  long openFilesMax();

  /// Locks a file against every other process and engine, until the result is closed.
  ///
  /// @throws LockedException when the file is locked already
  Closeable lock(Path file) throws IOException;
}
