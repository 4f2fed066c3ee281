package io.ringhold.txn;

import io.ringhold.bytes.Bytes;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Identifies a transaction across all retries of its request. The oldest sorts first.
///
/// @param issuedAtMs the client's clock at the first sending
public record TxnId(long issuedAtMs, Bytes client, long request) implements Comparable<TxnId> {
  private static final Comparator<TxnId> ORDER =
      Comparator.comparingLong(TxnId::issuedAtMs)
          .thenComparing(TxnId::client)
          .thenComparingLong(TxnId::request);

  /// Returns the id that this transaction gets when it is registered under an idempotency key. The
  /// id itself says so, because every shard must keep its rows for longer.
  public TxnId asRegistered() {
    return new TxnId(issuedAtMs, client, -request);
  }

  /// Returns the other id under which the same request may run while the cluster rises to feature
  /// level 13, because only some nodes register it. A request with an idempotency key has number 1.
  @Nullable TxnId twin() {
    return Math.abs(request) == 1 && client.length() > 0 ? asRegistered() : null;
  }

  /// A client's request numbers are positive. A queued write has a random one, but no client.
  boolean isRegistered() {
    return request < 0 && client.length() > 0;
  }

  /// Whether both ids are of the same request, whatever their dates are.
  public boolean isOfRequest(TxnId other) {
    return client.equals(other.client) && (request == other.request || request == -other.request);
  }

  @Override
  public int compareTo(TxnId other) {
    return ORDER.compare(this, other);
  }
}
