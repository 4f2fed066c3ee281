package io.ringhold.server.raft.replica;

import io.ringhold.bytes.KeyRange;
import io.ringhold.txn.Participant;
import io.ringhold.txn.TxnRow;

/// Statistics of the transaction locks in one replica, for status output and metrics.
///
/// @param intents the number of intents that transactions hold
/// @param oldestMs for how long the oldest intent has been there; 0 without any
/// @param conflicts the writes and steps that have had to wait here since the replica was opened
public record LockReport(long intents, long oldestMs, long conflicts) {
  static LockReport of(Participant shard, long conflicts) {
    var since = shard.intents(KeyRange.all()).mapToLong(TxnRow.Intent::sinceMs).summaryStatistics();
    long nowMs = shard.marks().elapsedMs();
    return new LockReport(since.getCount(), nowMs - Math.min(nowMs, since.getMin()), conflicts);
  }
}
