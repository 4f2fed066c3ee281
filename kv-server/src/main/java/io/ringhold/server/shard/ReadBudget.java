package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnWrite;
import java.util.HashSet;
import java.util.Set;

/// Limits the stored values that the transactions of one log entry read. A small entry could
/// otherwise copy gigabytes. All replicas must count alike, so other rules need a new entry format.
final class ReadBudget {
  private static final int BYTES_PER_ENTRY = 8 << 20;

  private final boolean countsChecks;

  /// The keys that the current transaction step has charged to the budget, so each counts once.
  private final Set<Bytes> keysOfStep = new HashSet<>();

  private long bytes;

  /// @param countsChecks whether every value looked up counts, not only those returned or edited
  ReadBudget(boolean countsChecks) {
    this.countsChecks = countsChecks;
  }

  boolean admits(Txn work) {
    boolean isLimited =
        countsChecks
            || !work.reads().isEmpty()
            || work.writes().stream().anyMatch(TxnWrite.Edit.class::isInstance);
    return bytes < BYTES_PER_ENTRY || !isLimited;
  }

  void beginStep() {
    keysOfStep.clear();
  }

  void lookedUp(Bytes key, int valueBytes) {
    if (countsChecks && keysOfStep.add(key)) {
      bytes += valueBytes;
    }
  }

  void edited(Bytes key, int valueBytes) {
    if (!countsChecks || keysOfStep.add(key)) {
      bytes += valueBytes;
    }
  }

  void answered(long answerBytes) {
    if (!countsChecks) {
      bytes += answerBytes;
    }
  }
}
