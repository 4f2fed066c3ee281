package io.ringhold.server.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// A file that reserves disk space, and is deleted to free that space when the disk is nearly full.
final class Ballast {
  /// The size of the file that a node deletes to start on a full disk: room for the Raft logs, and
  /// for a segment of the write-ahead log of AVAILABLE keyspaces.
  static final long START_BYTES = 24L << 20;

  private static final int PIECE_BYTES = 1 << 20;

  private final Path file;
  private final Path unfinished;
  private final long bytes;
  private volatile boolean there;

  /// Refers to the file `ballast`, which a running node deletes when its disk is nearly full.
  Ballast(Path root, long bytes) {
    this(root, "ballast", bytes);
  }

  private Ballast(Path root, String name, long bytes) {
    this.file = root.resolve(name);
    this.unfinished = root.resolve(name + ".new");
    this.bytes = bytes;
    poll();
  }

  /// Returns a second ballast file, which only a starting node deletes. The space freed by the
  /// first may be used up by then, and a replica must write to the disk before it can serve a read.
  static Ballast forStart(Path root) {
    return new Ballast(root, "ballast-start", START_BYTES);
  }

  long bytes() {
    return bytes;
  }

  boolean isThere() {
    return there;
  }

  /// Checks again whether the file exists, because another part of the node may have changed that.
  void poll() {
    there = Files.exists(file);
  }

  /// Writes the ballast file in full, because a sparse file would reserve no space. It replaces a
  /// smaller one, which an older version or a node with less memory has left.
  void fill() throws IOException {
    if (there && file.toFile().length() >= bytes) {
      return;
    }
    byte[] zeros = new byte[PIECE_BYTES];
    try (OutputStream out = Files.newOutputStream(unfinished)) {
      for (long written = 0; written < bytes; written += PIECE_BYTES) {
        out.write(zeros);
      }
    } catch (IOException e) {
      Files.deleteIfExists(unfinished);
      throw e;
    }
    Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    poll();
  }

  void release() throws IOException {
    Files.deleteIfExists(file);
    Files.deleteIfExists(unfinished);
    poll();
  }
}
