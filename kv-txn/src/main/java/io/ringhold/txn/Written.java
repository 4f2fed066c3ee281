package io.ringhold.txn;

/// What a shard has made of a [Write].
///
/// @param existed whether the key of a delete did
/// @param expiresAtMs see [Value]
public record Written(long version, boolean existed, long expiresAtMs) {}
