package io.ringhold.storage.io;

import java.util.zip.CRC32C;

/// CRC-32C of a piece of a file, seeded with where the piece belongs, so that a block of another
/// file or of another place in the same file never passes.
public final class Checksum {
  /// The CRC-32C of any bytes that are followed by their own CRC-32C, in little-endian order.
  private static final int RESIDUE = 0x48674bc7;

  private Checksum() {}

  /// Returns the checksum of a part of an array, seeded with where on disk those bytes belong.
  ///
  /// @param idHigh, idLow the two halves of the file's id
  /// @param at the offset of the bytes in that file
  public static int of(long idHigh, long idLow, long at, byte[] bytes, int from, int length) {
    var crc = seeded(idHigh, idLow, at);
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }

  /// Begins the checksum of [#of], for bytes that arrive in pieces.
  public static CRC32C seeded(long idHigh, long idLow, long at) {
    var seed = new byte[3 * Long.BYTES];
    LittleEndian.putLong(seed, 0, idHigh);
    LittleEndian.putLong(seed, 8, idLow);
    LittleEndian.putLong(seed, 16, at);
    var crc = new CRC32C();
    crc.update(seed);
    return crc;
  }

  /// Whether the last four bytes that `crc` has taken are the checksum of those before them.
  public static boolean endsWithItsChecksum(CRC32C crc) {
    return (int) crc.getValue() == RESIDUE;
  }
}
