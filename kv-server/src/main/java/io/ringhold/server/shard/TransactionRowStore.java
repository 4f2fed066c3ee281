package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.txn.TxnCodec;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnRow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stores transaction rows, such as intents and decisions, as [InternalRows]. Finished rows expire
/// like values.
final class TransactionRowStore {
  private final Shard store;
  private final InternalRows rows;

  TransactionRowStore(Shard store, InternalRows rows) {
    this.rows = rows;
    this.store = store;
  }

  /// Returns the key that decides an entry's shard: `stored`, or the data key in a transaction row.
  static Bytes home(Bytes stored) {
    return stored.length() > Integer.BYTES && stored.startsWith(StorageKeys.TRANSACTIONS)
        ? TxnCodec.keyIn(name(stored))
        : stored;
  }

  private static Bytes name(Bytes stored) {
    return stored.slice(Integer.BYTES, stored.length());
  }

  private static Bytes stored(TxnRow.Name name) {
    return StorageKeys.TRANSACTIONS.concat(TxnCodec.name(name));
  }

  @Nullable TxnRow get(TxnRow.Name name) {
    Bytes key = stored(name);
    return rows.get(key) instanceof Versioned found ? TxnCodec.row(name(key), found.value()) : null;
  }

  void put(TxnRow row) {
    rows.put(stored(row.name()), TxnCodec.encode(row), expiry(row));
  }

  void remove(TxnRow.Name name) {
    rows.remove(stored(name));
  }

  /// Visits the stored rows in `arc` of transactions issued at `issuedFromMs` or later. It misses
  /// the changes of the log entry being applied, so call it only before the first of them.
  void scan(Arc arc, long issuedFromMs, Consumer<TxnRow> visitor) {
    Bytes from = StorageKeys.TRANSACTIONS.concat(TxnCodec.firstName(issuedFromMs));
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.scan(new KeyRange(from, StorageKeys.HISTORY), Direction.FORWARD)) {
      while (cursor.next()) {
        if (StorageKeys.isIn(arc, home(cursor.key()))) {
          visitor.accept(TxnCodec.row(name(cursor.key()), cursor.value()));
        }
      }
    }
  }

  private static long expiry(TxnRow row) {
    TxnId txn = row.attempt().txn();
    return row.isFinished()
        ? txn.issuedAtMs() + ShardTransactions.LIMITS.keepMs(txn)
        : Versioned.NEVER;
  }
}
