package io.ringhold.client;

/// The atomicity of a batch: as a whole, or shard by shard.
public enum Scope {
  /// All operations, or none. With keys of different `{tag}`s, the batch is a transaction.
  ATOMIC,
  /// The operations of each shard, or none of them; the parts of several shards are applied
  /// independently of each other.
  PER_SHARD
}
