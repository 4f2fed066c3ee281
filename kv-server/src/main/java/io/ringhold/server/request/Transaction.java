package io.ringhold.server.request;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.shard.RequestIdentity;
import io.ringhold.txn.TxnCondition;
import io.ringhold.txn.TxnWrite;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A client's transaction request: checks, reads and writes of user keys in STRONG keyspaces.
public record Transaction(
    List<In<TxnCondition>> checks,
    List<In<Bytes>> reads,
    List<In<TxnWrite>> writes,
    @Nullable RequestIdentity identity) {
  public record In<T>(String keyspace, T what) {}

  /// @param id the transaction's id, as watchers see it
  /// @param reads the results of the reads in request order, like the versions in `writes`
  public record Done(String id, List<UserEntry.Found> reads, StrongWrite.Done writes) {}
}
