package io.ringhold.server.raft.replica;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.cluster.KeyspaceSize;

/// The number of live keys and their bytes in one range of storage keys, for keyspace quotas.
///
/// @param to the first key after the range
/// @param atMs values that had expired by this time are left out
/// @param expiresAtMs no counted value expires earlier
public record RangeCount(Bytes from, Bytes to, KeyspaceSize size, long atMs, long expiresAtMs) {
  boolean holdsAt(long nowMs) {
    return atMs <= nowMs && nowMs < expiresAtMs;
  }

  /// Returns the combined count of this range and `next`, which must begin where this one ends.
  RangeCount then(RangeCount next) {
    return new RangeCount(
        from,
        next.to,
        size.plus(next.size),
        Math.max(atMs, next.atMs),
        Math.min(expiresAtMs, next.expiresAtMs));
  }

  RangeCount with(Bytes key, int valueBytes, long valueExpiresAtMs) {
    return plus(1, key, valueBytes, valueExpiresAtMs);
  }

  RangeCount without(Bytes key, int valueBytes, long valueExpiresAtMs) {
    return plus(-1, key, valueBytes, valueExpiresAtMs);
  }

  private RangeCount plus(long keys, Bytes key, int valueBytes, long valueExpiresAtMs) {
    if (valueExpiresAtMs <= atMs) {
      return this;
    }
    // The id of the keyspace, with which a stored key begins, does not count.
    var change = new KeyspaceSize(keys * (key.length() - Integer.BYTES + valueBytes), keys);
    return new RangeCount(
        from, to, size.plus(change), atMs, Math.min(expiresAtMs, valueExpiresAtMs));
  }

  RangeCount endingAt(Bytes end) {
    return new RangeCount(from, end, size, atMs, expiresAtMs);
  }
}
