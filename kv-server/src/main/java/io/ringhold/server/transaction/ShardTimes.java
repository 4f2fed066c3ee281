package io.ringhold.server.transaction;

import io.ringhold.server.raft.replica.Replica;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Picks timestamps for new transactions from the times of local replicas. A shard's time stays
/// ahead when clocks are set back, and it would then refuse a wall-clock timestamp as expired.
///
/// @param msByShard the time of each shard whose replica here is open and knows a leader
/// @param latestMs the latest time of any replica on this node
record ShardTimes(Map<Integer, Long> msByShard, long latestMs) {
  static ShardTimes of(List<Replica> replicas) {
    return new ShardTimes(
        replicas.stream()
            .filter(replica -> replica.problem() == null && replica.leader() != null)
            .collect(Collectors.toMap(Replica::shard, Replica::appliedAtMs)),
        replicas.stream().mapToLong(Replica::appliedAtMs).max().orElse(0));
  }

  /// Returns a new transaction's timestamp: the latest of `nowMs` and the times of its own shards.
  /// Other shards do not count, because a later timestamp loses more lock conflicts. For a shard
  /// whose time is unknown here, it uses the latest time of any local replica.
  long dateOf(Supplier<IntStream> shards, long nowMs) {
    if (latestMs <= nowMs) {
      return nowMs; // as usual, and no key is hashed
    }
    return shards
        .get()
        .mapToLong(shard -> msByShard.getOrDefault(shard, latestMs))
        .reduce(nowMs, Math::max);
  }
}
