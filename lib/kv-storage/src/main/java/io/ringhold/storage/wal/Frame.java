package io.ringhold.storage.wal;

import io.ringhold.storage.io.ByteWriter;
import io.ringhold.storage.io.Checksum;
import io.ringhold.storage.io.LittleEndian;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// One atomic, checksummed record of the write-ahead log.
///
/// ```
/// checksum u32 | length of entries u32 | first sequence u64 | synced u64 | count u32 | entries | zeros
/// ```
///
/// It is padded to a multiple of 8. The checksum covers the rest of the frame, and is seeded by the
/// log id, segment number and offset, so that leftovers in a recycled file are never valid frames.
///
/// @param at its offset in the segment
/// @param synced the offset up to which the segment was durable when the frame was written; 0 if an
///   earlier segment was not fully durable then
/// @param count the number of entries, each with a sequence of its own
@SuppressWarnings("ArrayRecordComponent") // carried, never compared
public record Frame(long at, long firstSequence, long synced, int count, byte[] entries) {
  static final int HEADER_BYTES = 28;
  static final int ALIGNMENT = 8;

  public long lastSequence() {
    return firstSequence + count - 1;
  }

  /// Whether the frame's count is not negative, and its sequences are all greater than `sequence`.
  boolean isBehind(long sequence) {
    return count >= 0 && firstSequence > sequence && lastSequence() >= sequence;
  }

  long end() {
    return at + bytes(entries.length);
  }

  /// Returns the size on disk, with header and padding, of a frame with this many bytes of entries.
  static long bytes(int entryBytes) {
    return ((long) HEADER_BYTES + entryBytes + ALIGNMENT - 1) & -ALIGNMENT;
  }

  /// Clears the buffer and reserves room for a frame's header. The entries are written next.
  static void begin(ByteWriter out) {
    out.clear();
    out.u64(0).u64(0).u64(0).u32(0);
  }

  /// Fills in the header of a frame whose entries are written, and pads the frame with zeros.
  static void finish(
      ByteWriter out,
      LogId log,
      long segment,
      long at,
      long firstSequence,
      long synced,
      int count) {
    int entryBytes = out.length() - HEADER_BYTES;
    while (out.length() % ALIGNMENT != 0) {
      out.u8(0);
    }
    byte[] bytes = out.array();
    LittleEndian.putInt(bytes, 4, entryBytes);
    LittleEndian.putLong(bytes, 8, firstSequence);
    LittleEndian.putLong(bytes, 16, synced);
    LittleEndian.putInt(bytes, 24, count);
    int checked = out.length() - Integer.BYTES;
    LittleEndian.putInt(
        bytes, 0, Checksum.of(log.high(), log.low() + segment, at, bytes, Integer.BYTES, checked));
  }

  /// Returns the frame at offset `at` of a segment's bytes, or null if no valid frame begins there.
  static @Nullable Frame read(byte[] bytes, int at, LogId log, long segment) {
    if (bytes.length - at < HEADER_BYTES) {
      return null;
    }
    int length = LittleEndian.getInt(bytes, at + 4);
    if (length < 0 || bytes(length) > bytes.length - at) {
      return null;
    }
    int checked = (int) bytes(length) - Integer.BYTES;
    int checksum =
        Checksum.of(log.high(), log.low() + segment, at, bytes, at + Integer.BYTES, checked);
    if (LittleEndian.getInt(bytes, at) != checksum) {
      return null;
    }
    return new Frame(
        at,
        LittleEndian.getLong(bytes, at + 8),
        LittleEndian.getLong(bytes, at + 16),
        LittleEndian.getInt(bytes, at + 24),
        Arrays.copyOfRange(bytes, at + HEADER_BYTES, at + HEADER_BYTES + length));
  }
}
