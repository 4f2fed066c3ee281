package io.ringhold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringhold.ring.Arc;
import io.ringhold.ring.KeyHash;
import java.nio.ByteBuffer;
import java.util.Optional;

/// Records that a restore has installed the SSTables of a hash range. It is a key of the
/// [RestoreMarker]'s keyspace in those same tables, so the cluster has both or neither.
///
/// @param targets a hash of the keyspace ids, which voids the record if a keyspace is recreated
record InstallRecord(Arc arc, long targets, long keys) {
  /// The smallest fraction of the hash ring that is restored by ingesting tables. Finding a [#key]
  /// that hashes into so small a range takes a million tries.
  static final double SHARE_MIN = 0x1p-20;

  private static final int BYTES = 4 * Long.BYTES;

  /// Returns the first key `installed-N` whose hash lies in the hash range of this record.
  byte[] key() {
    for (long number = 0; ; number++) {
      byte[] key = ("installed-" + number).getBytes(UTF_8);
      if (arc.contains(KeyHash.of(key))) {
        return key;
      }
    }
  }

  byte[] value() {
    return ByteBuffer.allocate(BYTES)
        .putLong(arc.start())
        .putLong(arc.end())
        .putLong(targets)
        .putLong(keys)
        .array();
  }

  static Optional<InstallRecord> parse(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    return value.length == BYTES
        ? Optional.of(
            new InstallRecord(new Arc(in.getLong(), in.getLong()), in.getLong(), in.getLong()))
        : Optional.empty();
  }
}
