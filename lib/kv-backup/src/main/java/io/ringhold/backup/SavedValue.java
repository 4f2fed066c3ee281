package io.ringhold.backup;

import io.ringhold.api.v1.Change;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Versioned;
import java.nio.ByteBuffer;

/// The value that a key had at a restore point.
///
/// @param expiresAtMs [Versioned#NEVER] without a time to live, and 0 if the key did not exist
record SavedValue(Bytes value, long expiresAtMs, boolean isLeased) {
  static final SavedValue ABSENT = new SavedValue(Bytes.EMPTY, 0, false);

  private static final int HEADER_BYTES = Long.BYTES + 1;

  static SavedValue after(Change change) {
    return new SavedValue(
        Bytes.wrap(change.getValue().toByteArray()),
        KeyState.expiresAtMs(change),
        change.getLeased());
  }

  boolean existsAt(long nowMs) {
    return expiresAtMs > nowMs;
  }

  Bytes encode() {
    var out = ByteBuffer.allocate(HEADER_BYTES + value.length());
    return Bytes.wrap(
        out.putLong(expiresAtMs).put((byte) (isLeased ? 1 : 0)).put(value.array()).array());
  }

  static SavedValue decode(Bytes row) {
    var in = ByteBuffer.wrap(row.array());
    return new SavedValue(row.slice(HEADER_BYTES, row.length()), in.getLong(), in.get() == 1);
  }
}
