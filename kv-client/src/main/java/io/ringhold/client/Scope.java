package io.ringhold.client;

/// The atomicity of a batch: as a whole, or shard by shard.
public enum Scope {
  /// All operations are applied, or none. With keys of different `{tag}`s, this is a transaction.
  ATOMIC,
  /// Each shard applies all of its operations or none, independently of the other shards.
  PER_SHARD
}
