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
import io.ringhold.txn.Formats;
import io.ringhold.txn.Row;
import io.ringhold.txn.Rows;
import io.ringhold.txn.TxnId;
import io.ringhold.txn.Value;
import io.ringhold.txn.Write;
import io.ringhold.txn.Written;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A shard's store as its transactions see it. Their rows lie beside the keys, so flushes, splits
/// and transfers carry them. Finished ones expire like values.
final class StoredRows implements Rows {
  /// What only the shard can say and do.
  interface Keys {
    Arc arc();

    @Nullable Value value(Bytes key);

    int count(KeyRange range, int atMost);

    long nowMs();

    Write.Effect effect(Write.Edit edit);

    List<Written> write(List<Write> writes, TxnId txn, long timeMs);
  }

  private final Shard store;
  private final Leases leases;
  private final Keys keys;

  /// Of the entry that is being applied; empty for one that was removed.
  private final Map<Row.Name, Optional<Row>> changed = new LinkedHashMap<>();

  StoredRows(Shard store, Leases leases, Keys keys) {
    this.store = store;
    this.leases = leases;
    this.keys = keys;
  }

  /// The key whose shard keeps an entry of the store.
  static Bytes home(Bytes stored) {
    return stored.length() > Integer.BYTES && stored.startsWith(StorageKeys.TRANSACTIONS)
        ? Formats.keyIn(name(stored))
        : stored;
  }

  private static Bytes name(Bytes stored) {
    return stored.slice(Integer.BYTES, stored.length());
  }

  private static Bytes stored(Row.Name name) {
    return StorageKeys.TRANSACTIONS.concat(Formats.name(name));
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
  public Write.Effect effect(Write.Edit edit) {
    return keys.effect(edit);
  }

  @Override
  public List<Written> write(List<Write> writes, TxnId txn, long timeMs) {
    return keys.write(writes, txn, timeMs);
  }

  @Override
  public @Nullable Row get(Row.Name name) {
    if (changed.get(name) instanceof Optional<Row> row) {
      return row.orElse(null);
    }
    Bytes key = stored(name);
    return store.get(key) instanceof Versioned found ? Formats.row(name(key), found.value()) : null;
  }

  @Override
  public void put(Row row) {
    changed.put(row.name(), Optional.of(row));
  }

  @Override
  public void remove(Row.Name name) {
    changed.put(name, Optional.empty());
  }

  /// Only before the first change of an entry.
  @Override
  public void scan(long issuedFromMs, Consumer<Row> visitor) {
    Bytes from = StorageKeys.TRANSACTIONS.concat(Formats.firstName(issuedFromMs));
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor = snapshot.scan(new KeyRange(from, StorageKeys.HISTORY), Direction.FORWARD)) {
      while (cursor.next()) {
        if (owns(home(cursor.key()))) {
          visitor.accept(Formats.row(name(cursor.key()), cursor.value()));
        }
      }
    }
  }

  /// What the entry has changed, for the store.
  WriteBatch takeChanges() {
    var batch = new WriteBatch();
    changed.forEach((name, row) ->
        row.ifPresentOrElse(
            one -> batch.put(stored(name), Formats.encode(one), expiry(one)),
            () -> batch.delete(stored(name))));
    changed.clear();
    return batch;
  }

  private static long expiry(Row row) {
    return row.isFinished()
        ? row.attempt().txn().issuedAtMs() + Transactions.LIMITS.keepMs()
        : Versioned.NEVER;
  }
}
