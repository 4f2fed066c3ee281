package io.ringhold.server.shard;

import io.ringhold.ring.Arc;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.WriteBatch;

/// Turns the copy of a shard into the first state of a shard of a recovered cluster.
public final class RecoveredShard {
  /// What a recovery adds to the Raft term, so that no term of a lost leader is used again.
  private static final long TERM_GAP = 1_000_000;

  private RecoveredShard() {}

  /// Rewrites the store as a new shard. It ends all leases, because lost log entries may have
  /// granted them to other clients. Sessions and transactions stay, because they describe exactly
  /// the writes that the store has.
  ///
  /// @param copyOf the number of the shard that the store belonged to before the recovery
  /// @param versionFloor all new versions are higher
  public static void begin(Shard store, int copyOf, Arc arc, long versionFloor) {
    ShardMetadata old = ShardMetadata.decode(copyOf, store.attachment());
    var deletes = new WriteBatch();
    old.leases().keys().forEach(deletes::delete);
    // A recording would tell watchers that the skipped versions had no changes of its keyspace.
    old.history().keyspaces().expire(Long.MAX_VALUE);
    store.skipTo(versionFloor);
    var _ = store.write(deletes);
    LogPosition last = store.applied();
    store.advance(new LogPosition(last.term() + TERM_GAP, last.index() + 1, last.timestampMs()));
    store.flush(
        new ShardMetadata(0, arc, null, old.history(), new Leases(), old.marks(), old.sessions())
            .encode());
  }
}
