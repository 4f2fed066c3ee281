package io.ringhold.server.shard;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rows that a shard stores beside its keys, for transactions and idempotency keys. Flushes,
/// splits and transfers carry them. The changes of one log entry are written together at its end.
final class InternalRows {
  private final Shard store;

  /// The rows that the entry being applied has changed. An empty value marks a removed row.
  private final Map<Bytes, Optional<Versioned>> changed = new LinkedHashMap<>();

  private volatile boolean hasHadIdempotencyRows;

  InternalRows(Shard store) {
    this.store = store;
    try (Snapshot snapshot = store.snapshot()) {
      // Expired rows count too, so the scan need not pass over them.
      hasHadIdempotencyRows = IdempotencyRows.areIn(snapshot, 0);
    }
  }

  boolean hasHadIdempotencyRows() {
    return hasHadIdempotencyRows;
  }

  /// Returns a row, which may have expired, or null.
  @Nullable Versioned get(Bytes name) {
    return changed.get(name) instanceof Optional<Versioned> row
        ? row.orElse(null)
        : store.get(name);
  }

  void put(Bytes name, Bytes value, long expiresAtMs) {
    if (IdempotencyRows.isRow(name)) {
      hasHadIdempotencyRows = true;
    }
    changed.put(name, Optional.of(new Versioned(value, 0, expiresAtMs)));
  }

  void remove(Bytes name) {
    changed.put(name, Optional.empty());
  }

  boolean hasChanges() {
    return !changed.isEmpty();
  }

  WriteBatch takeChanges() {
    var batch = new WriteBatch();
    changed.forEach((name, row) ->
        row.ifPresentOrElse(
            one -> batch.put(name, one.value(), one.expiresAtMs()), () -> batch.delete(name)));
    changed.clear();
    return batch;
  }
}
