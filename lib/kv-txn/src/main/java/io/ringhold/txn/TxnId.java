package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Comparator;

/// Identifies a transaction across all retries of its request. The oldest sorts first.
///
/// @param issuedAtMs the client's clock at the first sending
public record TxnId(long issuedAtMs, Bytes client, long request) implements Comparable<TxnId> {
  private static final Comparator<TxnId> ORDER =
      Comparator.comparingLong(TxnId::issuedAtMs)
          .thenComparing(TxnId::client)
          .thenComparingLong(TxnId::request);

  @Override
  public int compareTo(TxnId other) {
    return ORDER.compare(this, other);
  }
}
