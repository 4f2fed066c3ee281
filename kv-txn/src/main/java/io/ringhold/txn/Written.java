package io.ringhold.txn;

/// What a shard has made of a [Write].
///
/// @param existed whether the key of a delete did
/// @param expiresAtMs see [Value]
/// @param number what an edit answers, such as the sum of an increment; otherwise 0
public record Written(long version, boolean existed, long expiresAtMs, long number) {
  public Written(long version, boolean existed, long expiresAtMs) {
    this(version, existed, expiresAtMs, 0);
  }
}
