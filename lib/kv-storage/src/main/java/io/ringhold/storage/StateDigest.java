package io.ringhold.storage;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.entry.Entry;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/// A hash of the keys, values and expiry times of entries, in their order. It leaves out versions,
/// so a restored copy has the digest of its source.
///
/// Values go in by their CRC-32C. That is fast, and finds accidents, but not forgeries.
public final class StateDigest {
  private final MessageDigest sha256;
  private final CRC32C checksum = new CRC32C();
  private final ByteBuffer numbers = ByteBuffer.allocate(3 * Integer.BYTES + Long.BYTES);

  public StateDigest() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  public void add(Cursor cursor) {
    Entry entry = cursor.current();
    checksum.reset();
    checksum.update(entry.valueBytes(), entry.valueAt(), entry.valueLength());
    numbers
        .clear()
        .putInt(entry.keyLength())
        .putInt(entry.valueLength())
        .putInt((int) checksum.getValue())
        .putLong(cursor.expiresAtMs());
    sha256.update(numbers.array());
    sha256.update(entry.keyBytes(), entry.keyAt(), entry.keyLength());
  }

  public Bytes result() {
    return Bytes.wrap(sha256.digest());
  }
}
