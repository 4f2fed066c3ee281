package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Maps a transaction's keys to shards. It may be stale: a shard refuses keys that are not its own.
public interface TxnRoutes {
  int shardOf(Bytes key);

  default List<List<Bytes>> divide(List<Bytes> keys) {
    return List.copyOf(
        keys.stream()
            .collect(Collectors.groupingBy(this::shardOf, TreeMap::new, Collectors.toList()))
            .values());
  }
}
