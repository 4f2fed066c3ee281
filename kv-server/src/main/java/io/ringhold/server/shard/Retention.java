package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.KeptKeys;
import io.ringhold.storage.entry.Entry;
import io.ringhold.txn.Marks;
import java.util.function.Predicate;

/// Tells a shard's store what its merges must keep: the shard's own keys, and the expired values
/// that an open transaction may prolong. The keys of other shards are left from before a split.
public record Retention(int shard) implements KeptKeys {
  @Override
  public Predicate<Entry> of(Bytes attachment) {
    return Attachment.kept(shard, attachment);
  }

  @Override
  public long expiryHorizonMs(Bytes attachment) {
    return Attachment.decode(shard, attachment).marks() instanceof Marks marks
        ? marks.openFromMs()
        : Long.MAX_VALUE;
  }
}
