package io.ringhold.cli.bulk;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Remembers in which line each key of a file came last, for any number of keys and off the heap.
///
/// It is a hash table with linear probing. A slot has 88 bits of the key's SHA-256 and 40 bits for
/// the line. Among a billion keys, two are mistaken for each other with a chance of 2 in a billion.
/// A large table is a mapped temporary file, so the operating system can page it out.
final class SeenKeys implements AutoCloseable {
  static final long NEW = -1;

  private static final int SLOT_BYTES = 16;
  private static final long LINE_MASK = (1L << 40) - 1;
  private static final long IN_MEMORY_BYTES_MAX = 8 << 20;

  private final Path scratch;
  private final MessageDigest sha256;
  private Arena arena = Arena.ofConfined();
  private int slotBits = 10;
  private MemorySegment table = arena.allocate(SLOT_BYTES << slotBits, Long.BYTES);
  private long size;

  /// @param scratch the directory for the temporary file
  SeenKeys(Path scratch) {
    this.scratch = scratch;
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  /// Records a key, and returns the line in which it came before, or [#NEW].
  long put(byte[] key, long line) throws IOException {
    if (size >= (3L << slotBits) / 4) {
      grow();
    }
    var hash = ByteBuffer.wrap(sha256.digest(key));
    long before = put(hash.getLong(), (hash.getLong() & ~LINE_MASK) | (line + 1));
    size += before == NEW ? 1 : 0;
    return before;
  }

  /// The first slot to try is given by the top bits of the hash, so that growing the table reads
  /// and writes in order. The second word of a slot is 0 only if the slot is free.
  private long put(long first, long second) {
    long mask = (1L << slotBits) - 1;
    for (long slot = first >>> (Long.SIZE - slotBits); ; slot = (slot + 1) & mask) {
      long at = slot * SLOT_BYTES;
      long found = table.get(JAVA_LONG, at + Long.BYTES);
      if (found == 0
          || (((found ^ second) & ~LINE_MASK) == 0 && table.get(JAVA_LONG, at) == first)) {
        table.set(JAVA_LONG, at, first);
        table.set(JAVA_LONG, at + Long.BYTES, second);
        return found == 0 ? NEW : (found & LINE_MASK) - 1;
      }
    }
  }

  @SuppressWarnings("MustBeClosedChecker") // The next call, or close, closes the new arena.
  private void grow() throws IOException {
    MemorySegment old = table;
    try (var _ = arena) {
      arena = Arena.ofConfined();
      long bytes = 2 * old.byteSize();
      table = bytes <= IN_MEMORY_BYTES_MAX ? arena.allocate(bytes, Long.BYTES) : mapped(bytes);
      slotBits++;
      for (long at = 0; at < old.byteSize(); at += SLOT_BYTES) {
        long second = old.get(JAVA_LONG, at + Long.BYTES);
        if (second != 0) {
          put(old.get(JAVA_LONG, at), second);
        }
      }
    }
  }

  /// Maps a new file that only this user can read. It loses its name at once, so no end of the
  /// process leaves it behind.
  private MemorySegment mapped(long bytes) throws IOException {
    Path path = Files.createTempFile(scratch, "kv-keys-", "");
    try (var file = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE)) {
      // A full disk fails these writes. With a sparse file it would crash the process later.
      var zeros = ByteBuffer.allocate(1 << 20);
      while (file.position() < bytes) {
        file.write(zeros.clear());
      }
      return file.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
    }
  }

  @Override
  public void close() {
    arena.close();
  }
}
