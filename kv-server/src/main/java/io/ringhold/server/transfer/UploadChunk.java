package io.ringhold.server.transfer;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// One checksummed chunk of a file that a restore uploads, written with direct I/O where possible.
///
/// @param checksum the CRC-32C of its bytes
public record UploadChunk(long offset, ByteString bytes, int checksum, boolean isLast) {
  private static final int BLOCK_BYTES = 4 << 10;
  private static final OpenOption DIRECT = direct();

  /// Looks up the direct I/O option by reflection, to avoid a warning that cannot be suppressed.
  private static OpenOption direct() {
    try {
      return (OpenOption)
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the module jdk.unsupported is missing", e);
    }
  }

  /// Writes the chunk to a file that has all earlier chunks. The file is durable after the last
  /// one, and must be discarded after a failure or a crash before that.
  void addTo(Path file) throws IOException {
    try (var memory = Arena.ofConfined()) {
      ByteBuffer buffer = memory.allocate(bytes.size(), BLOCK_BYTES).asByteBuffer();
      bytes.copyTo(buffer);
      // This is checked first: an abandoned call may still run after its retry wrote the chunk.
      var crc = new CRC32C();
      crc.update(buffer.flip());
      if ((int) crc.getValue() != checksum) {
        throw new IOException("a piece of %s arrived damaged".formatted(file));
      }
      // A write to the page cache is synced at once: its failure might not show in a later call.
      if (isLast || !isWrittenDirectly(buffer, file)) {
        try (var channel = FileChannel.open(file, CREATE, WRITE)) {
          write(buffer, channel, file);
          channel.force(true);
        }
      }
    }
  }

  /// Tries direct I/O, which takes a tenth of the CPU and evicts no cache. False if it fails.
  private boolean isWrittenDirectly(ByteBuffer buffer, Path file) {
    try (var channel = FileChannel.open(file, CREATE, WRITE, DIRECT)) {
      write(buffer, channel, file);
      return true;
    } catch (IOException | UnsupportedOperationException _) {
      return false; // the file system cannot do that, or the piece is no whole number of its blocks
    }
  }

  private void write(ByteBuffer buffer, FileChannel channel, Path file) throws IOException {
    if (offset > channel.size()) {
      throw new IOException("%s lacks the piece before byte %d".formatted(file, offset));
    }
    for (buffer.rewind(); buffer.hasRemaining(); ) {
      var _ = channel.write(buffer, offset + buffer.position());
    }
  }
}
