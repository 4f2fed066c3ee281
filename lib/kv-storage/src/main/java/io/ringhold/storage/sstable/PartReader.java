package io.ringhold.storage.sstable;

import io.ringhold.storage.io.Checksum;
import io.ringhold.storage.io.CorruptFileException;
import io.ringhold.storage.io.LittleEndian;
import io.ringhold.storage.io.ReadFile;
import io.ringhold.storage.io.ReadMode;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;

/// Reads, verifies and decompresses the parts of an SSTable: blocks, filter, index and properties.
///
/// ```
/// bytes | codec u8 | raw length u32 | checksum u32        codec 0: as they are, 1: LZ4
/// ```
///
/// @param id seeds the checksums
record PartReader(Path path, ReadFile file, TableId id) {
  static final int RAW = 0;
  static final int LZ4 = 1;
  private static final int TRAILER_BYTES = 9;

  /// The most output bytes that one byte of LZ4 can produce.
  private static final int EXPANSION_MAX = 255;

  /// Decodes the verified, uncompressed bytes of a part, which are those before `end`.
  interface Decoder<T> {
    T decode(byte[] bytes, int end);
  }

  /// Reads, verifies, decompresses and decodes a block or another part of an SSTable. An
  /// [IndexOutOfBoundsException] or [IllegalArgumentException] in decoding means a corrupt file.
  <T> T read(long offset, int length, Decoder<T> decoder) throws IOException {
    if (length < TRAILER_BYTES) {
      throw new CorruptFileException(path, offset, "a part of " + length + " bytes");
    }
    byte[] bytes = readWhole(path, file, offset, length);
    int checksumAt = length - Integer.BYTES;
    if (LittleEndian.getInt(bytes, checksumAt)
        != Checksum.of(id.high(), id.low(), offset, bytes, 0, checksumAt)) {
      throw new CorruptFileException(path, offset, "block checksum");
    }
    int end = length - TRAILER_BYTES;
    try {
      return switch (bytes[end]) {
        case RAW -> decoder.decode(bytes, end);
        case LZ4 -> {
          byte[] raw = decompress(bytes, end, LittleEndian.getInt(bytes, end + 1));
          yield decoder.decode(raw, raw.length);
        }
        default -> throw new IllegalArgumentException("codec " + bytes[end]);
      };
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new CorruptFileException(path, offset, String.valueOf(e.getMessage()));
    }
  }

  /// Reads an SSTable's index or filter. It must be uncompressed, to be read page by page later.
  <T> T readRaw(long offset, int length, Decoder<T> decoder) throws IOException {
    return read(
        offset,
        length,
        (bytes, end) -> {
          // Only decompressed bytes have no trailer after `end`.
          if (end == bytes.length) {
            throw new IllegalArgumentException("a compressed index or filter");
          }
          return decoder.decode(bytes, end);
        });
  }

  private static byte[] decompress(byte[] bytes, int end, int rawLength) {
    if (rawLength >= 0 && rawLength <= EXPANSION_MAX * (long) end) {
      byte[] raw = new byte[rawLength];
      if (Lz4.decompress(bytes, 0, end, raw)) {
        return raw;
      }
    }
    throw new IllegalArgumentException("no LZ4 of " + rawLength + " bytes");
  }

  /// Reads exactly `length` bytes, and throws [CorruptFileException] if the file ends before that.
  static byte[] readWhole(Path path, ReadFile file, long offset, int length) throws IOException {
    ReadMode.requireDiskAccess();
    try {
      return file.read(offset, length);
    } catch (EOFException e) {
      throw new CorruptFileException(path, offset, "the file ends early");
    }
  }
}
