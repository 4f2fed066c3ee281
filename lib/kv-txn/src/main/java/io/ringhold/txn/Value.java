package io.ringhold.txn;

import io.ringhold.bytes.Bytes;

/// The value of a key as a transaction reads it, with its version and expiry.
///
/// @param expiresAtMs in the time of its shard
public record Value(Bytes bytes, long version, long expiresAtMs) {
  public static final long NEVER = Long.MAX_VALUE;
}
