package io.ringhold.server.raft.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/// Truncates a torn write at the end of a Raft log segment, and leaves any other damage alone.
///
/// Ratis 3.3.0 writes zeros ahead of its records and syncs up to
/// [RaftSettings#ENTRIES_PER_SYNC_MAX] records at once. After a power cut, any sector after the
/// last sync may read as zeros, even before intact records, and the file may end anywhere after
/// that sync. This replica acknowledged none of that, but Ratis refuses the log. Any other damage
/// may have hit acknowledged entries, so the log is refused and the replica must be replaced. The
/// segment cannot show whether its last entries were synced, so the caller has to say that.
///
/// After a header of 8 bytes, each record is `length varint | entry | CRC-32C of both, big-endian`.
/// An entry begins with its term and its index.
public final class LogTailRepair {
  private static final int HEADER_BYTES = 8;
  private static final int CHECKSUM_BYTES = 4;
  private static final int LENGTH_BYTES_MAX = 5;
  private static final int NUMBER_BYTES_MAX = 9;
  private static final int SECTOR_BYTES = 512;
  private static final byte TERM_TAG = 0x08;
  private static final byte INDEX_TAG = 0x10;

  /// The CRC-32C polynomial, with the lowest bit first.
  private static final int POLYNOMIAL = 0x82f63b78;

  private final byte[] bytes;

  /// The offset after the last byte that is not zero.
  private final int dataEnd;

  private LogTailRepair(byte[] bytes) {
    this.bytes = bytes;
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    this.dataEnd = end;
  }

  /// Describes the end of a log.
  ///
  /// @param last the index of the last readable entry
  /// @param end the offset at which that entry ends in its segment
  /// @param torn the number of bytes after it that are to be truncated
  public record Tail(long last, int end, int torn) {}

  public static Tail repair(Path segment, long first, long synced) throws IOException {
    Tail tail = examine(Files.readAllBytes(segment), first, synced);
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      if (tail.torn() > 0) {
        file.truncate(tail.end());
      }
      // Ratis acknowledges whatever it reads at a start, but the writes of a killed process may
      // still be only in the page cache.
      file.force(true);
    }
    return tail;
  }

  /// Finds the last intact entry of a segment that begins at index `first`, and any torn bytes
  /// after it. Damage up to `synced`, the last index known to be synced, never counts as torn.
  static Tail examine(byte[] segment, long first, long synced) {
    LogTailRepair log = new LogTailRepair(segment);
    long index = first;
    int at = HEADER_BYTES;
    for (int end = log.endOfRecord(at); end > 0; end = log.endOfRecord(at)) {
      at = end;
      index++;
    }
    boolean torn = index > synced && log.isTornFrom(at, index);
    return new Tail(index - 1, at, torn ? log.dataEnd - at : 0);
  }

  private boolean isTornFrom(int bad, long index) {
    if (bad >= dataEnd || isOneBitFromWhole(bad)) {
      return false;
    }
    int next = nextRecord(bad + 1, index);
    for (int at = next; at < dataEnd; at = nextRecord(at + 1, index)) {
      if (indexAt(at) - index >= RaftSettings.ENTRIES_PER_SYNC_MAX) {
        return false;
      }
    }
    int end = claimedEnd(bad);
    boolean cutShort = end > dataEnd && next == dataEnd;
    return cutShort || lacksASector(bad, Math.min(end, next));
  }

  /// Returns the offset of the first intact record from `from` on past `index`, or else [#dataEnd].
  private int nextRecord(int from, long index) {
    int at = from;
    while (at < dataEnd && (indexAt(at) <= index || endOfRecord(at) < 0)) {
      at++;
    }
    return at;
  }

  /// Returns the offset after the record at this offset, or -1 if no valid record begins there.
  private int endOfRecord(int at) {
    int end = claimedEnd(at);
    return end <= bytes.length
            && bytes[behindNumber(at)] == TERM_TAG
            && checksum(at, end - CHECKSUM_BYTES) == checksumAt(end - CHECKSUM_BYTES)
        ? end
        : -1;
  }

  /// Returns where a record ends by its length field, or [Integer#MAX_VALUE] if beyond the file.
  private int claimedEnd(int at) {
    int entry = behindNumber(at);
    return entry < 0 || number(at) > bytes.length - entry - CHECKSUM_BYTES
        ? Integer.MAX_VALUE
        : entry + (int) number(at) + CHECKSUM_BYTES;
  }

  /// Returns the log index in the record at this offset, or -1 if no entry begins there.
  private long indexAt(int at) {
    int term = behindNumber(at);
    if (term < 0 || term == bytes.length || bytes[term] != TERM_TAG) {
      return -1;
    }
    int index = behindNumber(term + 1);
    return index < 0
            || index == bytes.length
            || bytes[index] != INDEX_TAG
            || behindNumber(index + 1) < 0
        ? -1
        : number(index + 1);
  }

  /// Whether flipping one bit would make the record valid. That is damage, and not a torn write.
  private boolean isOneBitFromWhole(int at) {
    for (int bit = 0; bit < 8 * Math.min(LENGTH_BYTES_MAX, bytes.length - at); bit++) {
      bytes[at + bit / 8] ^= (byte) (1 << bit % 8);
      boolean whole = endOfRecord(at) > 0;
      bytes[at + bit / 8] ^= (byte) (1 << bit % 8);
      if (whole) {
        return true;
      }
    }
    int end = claimedEnd(at);
    return end <= bytes.length && isOneBitFrom(checksumAt(end - CHECKSUM_BYTES), at, end);
  }

  /// Whether a single flipped bit, in the record or its checksum, explains the checksum mismatch.
  private boolean isOneBitFrom(int written, int at, int end) {
    int difference = checksum(at, end - CHECKSUM_BYTES) ^ written;
    // What each bit of the record does to its checksum, from the last one to the first.
    int effect = POLYNOMIAL;
    for (long bits = 8L * (end - CHECKSUM_BYTES - at); bits > 0; bits--) {
      if (effect == difference) {
        return true;
      }
      effect = effect >>> 1 ^ (POLYNOMIAL & -(effect & 1));
    }
    return Integer.bitCount(difference) == 1;
  }

  /// Whether a sector in this range is all zeros. The first sector is checked only from `from` on.
  private boolean lacksASector(int from, int to) {
    int begin = from;
    while (begin < to) {
      int end = (begin / SECTOR_BYTES + 1) * SECTOR_BYTES;
      int at = begin;
      while (at < end && bytes[at] == 0) {
        at++;
      }
      if (at == end) {
        return true;
      }
      begin = end;
    }
    return false;
  }

  private int checksum(int from, int to) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, to - from);
    return (int) crc.getValue();
  }

  private int checksumAt(int at) {
    return ByteBuffer.wrap(bytes).getInt(at);
  }

  /// Returns the offset after the varint at this offset, or -1 if there is no valid varint.
  private int behindNumber(int at) {
    for (int i = at; i < bytes.length && i < at + NUMBER_BYTES_MAX; i++) {
      if (bytes[i] >= 0) {
        return i + 1;
      }
    }
    return -1;
  }

  private long number(int at) {
    long number = 0;
    for (int i = at, shift = 0; ; i++, shift += 7) {
      number |= (bytes[i] & 0x7fL) << shift;
      if (bytes[i] >= 0) {
        return number;
      }
    }
  }
}
