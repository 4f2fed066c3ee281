package io.ringhold.client;

import java.nio.ByteBuffer;

/// Encodes numbers as keys whose order, as unsigned bytes, is the numeric order.
public final class Keys {
  private Keys() {}

  /// Encodes a number as eight big-endian bytes with the sign bit flipped, so -1 sorts before 0.
  public static byte[] ofLong(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array();
  }

  /// Decodes a key that [#ofLong] has made.
  ///
  /// @throws IllegalArgumentException if the key is not eight bytes long
  public static long toLong(byte[] key) {
    if (key.length != Long.BYTES) {
      throw new IllegalArgumentException(
          "a key of " + key.length + " bytes; that of a number has " + Long.BYTES);
    }
    return ByteBuffer.wrap(key).getLong() ^ Long.MIN_VALUE;
  }
}
