package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Comparator;

/// Identifies one try to commit a transaction. Many can be aborted, and at most one commits. An
/// attempt is as old as its transaction, so a retry keeps its priority for locks.
///
/// @param anchor the key whose shard records the decision
/// @param call a number that is unique to one coordinator of this transaction
/// @param number counts the attempts of one coordinator
public record Attempt(TxnId txn, Bytes anchor, long call, int number)
    implements Comparable<Attempt> {
  private static final Comparator<Attempt> ORDER =
      Comparator.comparing(Attempt::txn)
          .thenComparingLong(Attempt::call)
          .thenComparingInt(Attempt::number)
          .thenComparing(Attempt::anchor);

  Attempt next() {
    return new Attempt(txn, anchor, call, number + 1);
  }

  boolean isOlderThan(Attempt other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Attempt other) {
    return ORDER.compare(this, other);
  }
}
