package io.ringhold.storage.io;

import java.util.Arrays;
import java.util.Objects;

/// Reads what [ByteWriter] wrote. A length that points past the end causes an
/// [IndexOutOfBoundsException] before anything is read or allocated.
public final class ByteReader {
  private final byte[] bytes;
  private int at;

  public ByteReader(byte[] bytes) {
    this.bytes = bytes;
  }

  public int u8() {
    return bytes[take(1)] & 0xff;
  }

  public int u32() {
    return LittleEndian.getInt(bytes, take(Integer.BYTES));
  }

  public long u64() {
    return LittleEndian.getLong(bytes, take(Long.BYTES));
  }

  /// Reads a u32 count of elements, and checks that at least one byte is left for each.
  public int count() {
    int count = u32();
    Objects.checkFromIndexSize(at, count, bytes.length);
    return count;
  }

  /// Reads a u32 length and then that many bytes, as [ByteWriter#sized] wrote them.
  public byte[] sized() {
    int length = u32();
    int from = take(length);
    return Arrays.copyOfRange(bytes, from, from + length);
  }

  /// Throws an [IndexOutOfBoundsException] if any bytes are left unread.
  public void end() {
    if (at < bytes.length) {
      throw new IndexOutOfBoundsException(bytes.length - at + " bytes are left over");
    }
  }

  private int take(int length) {
    int from = Objects.checkFromIndexSize(at, length, bytes.length);
    at += length;
    return from;
  }
}
