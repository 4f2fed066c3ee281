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

/// A piece of an uploaded file.
///
/// @param checksum CRC-32C of its bytes
public record Piece(long offset, ByteString bytes, int checksum, boolean isLast) {
  private static final int BLOCK_BYTES = 4 << 10;
  private static final int WRITE_BYTES_MAX = 1 << 20;
  private static final OpenOption DIRECT = direct();

  /// By its name, because the compiler warns of that class and cannot be told not to.
  private static OpenOption direct() {
    try {
      return (OpenOption)
          Class.forName("com.sun.nio.file.ExtendedOpenOption").getField("DIRECT").get(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the module jdk.unsupported is missing", e);
    }
  }

  /// Makes it durable in a file that has all pieces before it. After a failure the file is of no
  /// use.
  void addTo(Path file) throws IOException {
    // First: a call that was given up may still run after its retry has written the piece.
    var crc = new CRC32C();
    bytes.asReadOnlyByteBufferList().forEach(crc::update);
    if ((int) crc.getValue() != checksum) {
      throw new IOException("a piece of %s arrived damaged".formatted(file));
    }
    try (var channel = written(file)) {
      // Each piece: nobody reads the file again to see whether a crash has left a hole.
      channel.force(false);
    }
  }

  private FileChannel written(Path file) throws IOException {
    if (offset % BLOCK_BYTES == 0 && bytes.size() % BLOCK_BYTES == 0) {
      try {
        // Past the page cache it takes a tenth of the processor time, and evicts nothing.
        return writtenTo(FileChannel.open(file, CREATE, WRITE, DIRECT), file);
      } catch (IOException | UnsupportedOperationException _) {
        // Some file systems cannot do that, or have larger blocks.
      }
    }
    return writtenTo(FileChannel.open(file, CREATE, WRITE), file);
  }

  private FileChannel writtenTo(FileChannel channel, Path file) throws IOException {
    try (var memory = Arena.ofConfined()) {
      if (offset > channel.size()) {
        throw new IOException("%s lacks the piece before byte %d".formatted(file, offset));
      }
      ByteBuffer buffer = memory.allocate(WRITE_BYTES_MAX, BLOCK_BYTES).asByteBuffer();
      channel.position(offset);
      for (int at = 0; at < bytes.size(); at += WRITE_BYTES_MAX) {
        bytes.substring(at, Math.min(at + WRITE_BYTES_MAX, bytes.size())).copyTo(buffer.clear());
        for (buffer.flip(); buffer.hasRemaining(); ) {
          var _ = channel.write(buffer);
        }
      }
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }
}
