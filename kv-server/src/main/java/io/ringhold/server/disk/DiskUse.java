package io.ringhold.server.disk;

import io.ringhold.server.shard.Command;
import io.ringhold.server.shard.Operation;
import io.ringhold.txn.Txn;
import io.ringhold.txn.TxnWrite;

/// Classifies a request by its effect on disk space, which sets how much of the reserve it may use.
public enum DiskUse {
  /// The request may store more than it frees, so it may not use the reserve.
  GROWS,
  /// The request leaves rows that are removed automatically, as a read-only transaction does.
  TEMPORARY,
  /// The request only deletes.
  FREES;

  /// Returns the words for this kind of request in an error message.
  public String requests() {
    return switch (this) {
      case GROWS -> "writes";
      case TEMPORARY -> "transactions that only read";
      case FREES -> "deletes";
    };
  }

  public static DiskUse of(Command.Write write) {
    for (Operation operation : write.operations()) {
      if (!(operation instanceof Operation.Delete)) {
        return GROWS;
      }
    }
    return FREES;
  }

  public static DiskUse of(Txn txn) {
    if (txn.writes().isEmpty()) {
      return TEMPORARY;
    }
    return txn.writes().stream().allMatch(TxnWrite.Delete.class::isInstance) ? FREES : GROWS;
  }
}
