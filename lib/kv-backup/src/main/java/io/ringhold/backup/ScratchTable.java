package io.ringhold.backup;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A sorted map in a [ScratchEngine], for what may not fit into memory. It lasts as long as the
/// engine, and one thread writes it.
final class ScratchTable {
  private final Shard store;

  ScratchTable(ScratchEngine scratch) {
    store = scratch.engine.openShard("table-" + UUID.randomUUID());
  }

  void put(Bytes key, Bytes value) {
    var _ = store.write(new WriteBatch().put(key, value));
    if (store.wantsRotation()) {
      store.flush(Bytes.EMPTY);
    }
  }

  void add(Bytes key) {
    put(key, Bytes.EMPTY);
  }

  @Nullable Bytes get(Bytes key) {
    return store.get(key) instanceof Versioned found ? found.value() : null;
  }

  boolean has(Bytes key) {
    return get(key) != null;
  }

  /// Returns a cursor over the keys with this prefix, which does not see later puts.
  Cursor scan(Bytes prefix) {
    try (Snapshot snapshot = store.snapshot()) {
      return snapshot.scan(KeyRange.prefix(prefix), Direction.FORWARD);
    }
  }
}
