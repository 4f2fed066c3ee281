package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import io.ringhold.txn.TxnCodec;
import io.ringhold.txn.TxnRow;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stores transaction rows, such as intents and decisions, beside a shard's keys, so that flushes,
/// splits and transfers carry them. Finished rows expire like values.
final class TransactionRowStore {
  private final Shard store;

  /// The rows that the entry being applied has changed. An empty value marks a removed row.
  private final Map<TxnRow.Name, Optional<TxnRow>> changed = new LinkedHashMap<>();

  TransactionRowStore(Shard store) {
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
    if (changed.get(name) instanceof Optional<TxnRow> row) {
      return row.orElse(null);
    }
    Bytes key = stored(name);
    return store.get(key) instanceof Versioned found
        ? TxnCodec.row(name(key), found.value())
        : null;
  }

  void put(TxnRow row) {
    changed.put(row.name(), Optional.of(row));
  }

  void remove(TxnRow.Name name) {
    changed.put(name, Optional.empty());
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

  WriteBatch takeChanges() {
    var batch = new WriteBatch();
    changed.forEach((name, row) ->
        row.ifPresentOrElse(
            one -> batch.put(stored(name), TxnCodec.encode(one), expiry(one)),
            () -> batch.delete(stored(name))));
    changed.clear();
    return batch;
  }

  private static long expiry(TxnRow row) {
    return row.isFinished()
        ? row.attempt().txn().issuedAtMs() + ShardTransactions.LIMITS.keepMs()
        : Versioned.NEVER;
  }
}
