package io.ringhold.server.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// A file that reserves disk space, and is deleted to free that space when the disk is nearly full.
final class Ballast {
  static final long BYTES = 32L << 20;

  private static final String NAME = "ballast";
  private static final int PIECE_BYTES = 1 << 20;

  private final Path file;
  private volatile boolean there;

  Ballast(Path root) {
    this.file = root.resolve(NAME);
    poll();
  }

  boolean isThere() {
    return there;
  }

  /// More than one part of a node may ask.
  void poll() {
    there = Files.exists(file);
  }

  /// Written out, since a file of holes takes no room.
  void fill() throws IOException {
    Path unfinished = file.resolveSibling(NAME + ".new");
    byte[] zeros = new byte[PIECE_BYTES];
    try (OutputStream out = Files.newOutputStream(unfinished)) {
      for (long written = 0; written < BYTES; written += PIECE_BYTES) {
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
    poll();
  }
}
