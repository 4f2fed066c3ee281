package io.ringhold.txn;

import io.ringhold.bytes.Bytes;

/// What a key holds.
///
/// @param expiresAtMs in the time of its shard
public record Value(Bytes bytes, long version, long expiresAtMs) {
  public static final long NEVER = Long.MAX_VALUE;
}
