package io.ringhold.storage.sstable;

import io.ringhold.storage.io.CorruptFileException;
import java.io.IOException;
import java.util.function.IntUnaryOperator;
import java.util.zip.CRC32C;

/// Reads single pages of an SSTable's index or filter, which has only one checksum in the file.
/// Each page gets its own checksum in memory, computed just after the whole part was verified.
final class PageReader {
  private final PartReader parts;
  private final long partAt;
  private final int[] starts;
  private final int[] checksums;

  /// @param partAt the file offset of the index or filter
  /// @param checked the verified bytes of the whole index or filter
  /// @param start maps a page number to its offset in those bytes
  /// @param end the offset in those bytes at which the last page ends
  PageReader(
      PartReader parts, long partAt, byte[] checked, int count, IntUnaryOperator start, int end) {
    this.parts = parts;
    this.partAt = partAt;
    starts = new int[count + 1];
    checksums = new int[count];
    starts[count] = end;
    for (int page = count - 1; page >= 0; page--) {
      starts[page] = start.applyAsInt(page);
      checksums[page] = checksum(checked, starts[page], starts[page + 1]);
    }
  }

  long heapBytes() {
    return ((long) starts.length + checksums.length) * Integer.BYTES;
  }

  byte[] read(int page) throws IOException {
    long at = partAt + starts[page];
    byte[] bytes =
        PartReader.readWhole(parts.path(), parts.file(), at, starts[page + 1] - starts[page]);
    if (checksum(bytes, 0, bytes.length) != checksums[page]) {
      throw new CorruptFileException(parts.path(), at, "checksum of a page of the index or filter");
    }
    return bytes;
  }

  private static int checksum(byte[] bytes, int from, int end) {
    var crc = new CRC32C();
    crc.update(bytes, from, end - from);
    return (int) crc.getValue();
  }
}
