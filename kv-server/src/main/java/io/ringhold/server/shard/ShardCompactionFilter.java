package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.CompactionFilter;
import io.ringhold.storage.entry.Entry;
import io.ringhold.txn.TxnWatermarks;
import java.util.function.Predicate;

/// Tells compactions what to keep in a shard's store: the shard's own keys, and expired values
/// whose TTL an open transaction may extend. Keys of other shards are left over from a split.
public record ShardCompactionFilter(int shard) implements CompactionFilter {
  @Override
  public Predicate<Entry> of(Bytes attachment) {
    return ShardMetadata.kept(shard, attachment);
  }

  @Override
  public long expiryHorizonMs(Bytes attachment) {
    return ShardMetadata.decode(shard, attachment).marks() instanceof TxnWatermarks marks
        ? marks.openFromMs()
        : Long.MAX_VALUE;
  }
}
