package io.ringhold.server.transaction;

import java.util.Map;
import java.util.stream.IntStream;

/// The time of each shard on this node. It stays ahead after the clocks were set back, and the
/// shard would take a transaction that is dated by them for one that it has forgotten.
record ShardTimes(Map<Integer, Long> msByShard) {
  /// The time for a new transaction in these shards. Other shards do not count, because a
  /// transaction from the future yields to all others. A shard that is not here may be as far ahead
  /// as any.
  long dateOf(IntStream shards, long nowMs) {
    long latestMs = msByShard.values().stream().reduce(nowMs, Math::max);
    return shards
        .mapToLong(shard -> msByShard.getOrDefault(shard, latestMs))
        .reduce(nowMs, Math::max);
  }
}
