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
import io.ringhold.txn.TxnId;
import io.ringhold.txn.TxnRow;
import io.ringhold.txn.TxnStorage;
import io.ringhold.txn.TxnWrite;
import io.ringhold.txn.TxnWriteResult;
import io.ringhold.txn.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Stores transaction rows, such as intents and decisions, beside a shard's keys, so that flushes,
/// splits and transfers carry them. Finished rows expire like values.
final class TransactionRowStore implements TxnStorage {
  /// What only the shard can say and do.
  interface Keys {
    Arc arc();

    @Nullable Value value(Bytes key);

    int count(KeyRange range, int atMost);

    long nowMs();

    TxnWrite.Effect effect(TxnWrite.Edit edit);

    List<TxnWriteResult> write(List<TxnWrite> writes, TxnId txn, long timeMs);
  }

  private final Shard store;
  private final Leases leases;
  private final Keys keys;

  /// Of the entry that is being applied; empty for one that was removed.
  private final Map<TxnRow.Name, Optional<TxnRow>> changed = new LinkedHashMap<>();

  TransactionRowStore(Shard store, Leases leases, Keys keys) {
    this.store = store;
    this.leases = leases;
    this.keys = keys;
  }

  /// The key whose shard keeps an entry of the store.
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

  @Override
  public boolean owns(Bytes key) {
    return StorageKeys.isIn(keys.arc(), key);
  }

  @Override
  public @Nullable Value value(Bytes key) {
    return keys.value(key);
  }

  @Override
  public int count(KeyRange range, int atMost) {
    return keys.count(range, atMost);
  }

  @Override
  public boolean isLease(Bytes key) {
    return leases.isLease(key);
  }

  @Override
  public boolean hasAttachedKeys(Bytes key) {
    return !leases.attachedTo(key).isEmpty();
  }

  @Override
  public boolean isDue(Bytes key) {
    return leases.isDue(key, keys.nowMs());
  }

  @Override
  public TxnWrite.Effect effect(TxnWrite.Edit edit) {
    return keys.effect(edit);
  }

  @Override
  public List<TxnWriteResult> write(List<TxnWrite> writes, TxnId txn, long timeMs) {
    return keys.write(writes, txn, timeMs);
  }

  @Override
  public @Nullable TxnRow get(TxnRow.Name name) {
    if (changed.get(name) instanceof Optional<TxnRow> row) {
      return row.orElse(null);
    }
    Bytes key = stored(name);
    return store.get(key) instanceof Versioned found
        ? TxnCodec.row(name(key), found.value())
        : null;
  }

  @Override
  public void put(TxnRow row) {
    changed.put(row.name(), Optional.of(row));
  }

  @Override
  public void remove(TxnRow.Name name) {
    changed.put(name, Optional.empty());
  }

  /// Only before the first change of an entry.
  @Override
  public void scan(long issuedFromMs, Consumer<TxnRow> visitor) {
    Bytes from = StorageKeys.TRANSACTIONS.concat(TxnCodec.firstName(issuedFromMs));
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.scan(new KeyRange(from, StorageKeys.HISTORY), Direction.FORWARD)) {
      while (cursor.next()) {
        if (owns(home(cursor.key()))) {
          visitor.accept(TxnCodec.row(name(cursor.key()), cursor.value()));
        }
      }
    }
  }

  /// What the entry has changed, for the store.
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
