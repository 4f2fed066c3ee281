package io.ringhold.backup;

import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.bytes.Bytes;
import io.ringhold.storage.Cursor;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/// The unexpired keys of STRONG keyspaces in a [Replay], including the leased ones.
///
/// @param keyspaces with their ids in the backup and their names in the target
record SavedKeys(Replay replay, List<Keyspace> keyspaces, String prefix) {
  interface Visitor {
    void visit(String keyspace, Bytes key, SavedValue value);
  }

  /// Visits the keys in no order. This reads all shards of the backup once, and so verifies them.
  void forEach(Consumer<String> progress, Visitor visitor) throws IOException {
    replay.rebuilder.forEach(wave -> {
      for (ShardSlice slice : wave) {
        for (Keyspace keyspace : keyspaces) {
          progress.accept("keyspace %s: comparing the saved keys".formatted(keyspace.getName()));
          forEach(slice, keyspace, visitor);
        }
      }
    });
  }

  private void forEach(ShardSlice slice, Keyspace keyspace, Visitor visitor) {
    try (Cursor cursor = replay.scan(slice, keyspace, prefix)) {
      while (cursor.next()) {
        Bytes stored = cursor.key();
        // After a split, the tables of a shard also have keys of others.
        if (slice.arc().contains(ChangeLogCoverage.hash(stored.array()))) {
          boolean isLeased = !slice.shard().restores(stored, slice.arc());
          visitor.visit(
              keyspace.getName(),
              stored.slice(Integer.BYTES, stored.length()),
              new SavedValue(cursor.value(), cursor.expiresAtMs(), isLeased));
        }
      }
    }
  }
}
