package io.ringhold.server.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Describes one file of a checkpoint (Raft snapshot), so that its receiver can verify or reuse it.
///
/// @param table the random, unique id of a table's contents, or null for other files. Equal file
///   names on two replicas mean nothing
/// @param checksum the CRC-32C of the whole file
public record CheckpointFile(String name, @Nullable UUID table, long bytes, int checksum) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");
  private static final int PIECE_BYTES = 1 << 18;

  /// @throws IllegalArgumentException for a name that could lead out of a directory
  public CheckpointFile {
    if (!NAME.matcher(name).matches() || bytes < 0) {
      throw new IllegalArgumentException("not a file of a checkpoint: " + name);
    }
  }

  boolean isWhole(Path file) throws IOException {
    return Files.isRegularFile(file) && Files.size(file) == bytes && checksum(file) == checksum;
  }

  static int checksum(Path file) throws IOException {
    CRC32C crc = new CRC32C();
    byte[] piece = new byte[PIECE_BYTES];
    try (InputStream in = Files.newInputStream(file)) {
      for (int n = in.read(piece); n >= 0; n = in.read(piece)) {
        crc.update(piece, 0, n);
      }
    }
    return (int) crc.getValue();
  }
}
