package io.ringhold.server.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// A file that reserves disk space, and is deleted to free that space when the disk is nearly full.
final class Ballast {
  static final long BYTES = 32L << 20;

  /// The size of the start ballast: room for the Raft logs, and for a segment of the write-ahead
  /// log of AVAILABLE keyspaces.
  static final long START_BYTES = 24L << 20;

  private static final int PIECE_BYTES = 1 << 20;

  private final Path file;
  private final Path unfinished;
  private final long bytes;
  private volatile boolean there;

  /// The ballast that a running node gives up.
  Ballast(Path root) {
    this(root, "ballast", BYTES);
  }

  private Ballast(Path root, String name, long bytes) {
    this.file = root.resolve(name);
    this.unfinished = root.resolve(name + ".new");
    this.bytes = bytes;
    poll();
  }

  /// The ballast that only a starting node gives up. Whatever fills the disk of a running node also
  /// takes the room of the other ballast, and a replica must write before it can serve a read.
  static Ballast forStart(Path root) {
    return new Ballast(root, "ballast-start", START_BYTES);
  }

  boolean isThere() {
    return there;
  }

  /// Checks again whether the file exists, because another part of the node may have changed that.
  void poll() {
    there = Files.exists(file);
  }

  /// Writes the ballast file in full, because a sparse file would reserve no space.
  void fill() throws IOException {
    if (there) {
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
