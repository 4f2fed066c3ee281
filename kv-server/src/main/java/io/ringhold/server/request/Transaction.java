package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.txn.Condition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks, reads and writes of any keys of STRONG keyspaces, with the user's keys.
public record Transaction(
    List<In<Condition>> checks,
    List<In<Bytes>> reads,
    List<In<io.ringhold.txn.Write>> writes,
    @Nullable RequestIdentity identity) {
  public record In<T>(String keyspace, T what) {}

  /// @param id as watchers see it
  /// @param reads in the order of the request, as the versions of the writes are
  public record Done(String id, List<Entry.Found> reads, Write.Done writes) {}
}
