package io.ringhold.backup;

import com.google.common.hash.Hashing;
import io.ringhold.api.v1.Change;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Versioned;
import java.nio.ByteBuffer;

/// What a change has left of a key, with a hash in place of its value.
///
/// @param expiresAtMs [Versioned#NEVER] without a time to live, and 0 after a delete
record KeyState(long version, long valueHash, long expiresAtMs, boolean isLeased) {
  static KeyState after(Change change) {
    return new KeyState(
        change.getVersion(),
        hash(change.getValue().toByteArray()),
        expiresAtMs(change),
        change.getLeased());
  }

  static long expiresAtMs(Change change) {
    if (!change.hasValue()) {
      return 0;
    }
    return change.getExpiresAtMs() == 0 ? Versioned.NEVER : change.getExpiresAtMs();
  }

  /// The hash is cryptographic, so that nobody can make up a value that passes for another.
  static long hash(byte[] value) {
    return Hashing.sha256().hashBytes(value).asLong();
  }

  boolean existsAt(long nowMs) {
    return expiresAtMs > nowMs;
  }

  Bytes encode() {
    var out = ByteBuffer.allocate(3 * Long.BYTES + 1);
    out.putLong(version).putLong(valueHash).putLong(expiresAtMs).put((byte) (isLeased ? 1 : 0));
    return Bytes.wrap(out.array());
  }

  static KeyState decode(Bytes row) {
    var in = ByteBuffer.wrap(row.array());
    return new KeyState(in.getLong(), in.getLong(), in.getLong(), in.get() == 1);
  }
}
