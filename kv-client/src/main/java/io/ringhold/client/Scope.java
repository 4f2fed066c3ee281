package io.ringhold.client;

/// The atomicity of a batch: as a whole, or shard by shard.
public enum Scope {
  /// All operations are applied, or none. Keys of different hash tags (`{tag}`) use a transaction.
  ATOMIC,
  /// Each shard applies all of its operations or none, independently of the other shards.
  PER_SHARD
}
