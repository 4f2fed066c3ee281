package io.ringhold.backup;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.v1.Change;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StateDigest;
import io.ringhold.storage.Versioned;
import io.ringhold.storage.WriteBatch;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/// One shard of a backup in the scratch engine: its checkpoint, with changes applied to it.
final class RebuiltShard {
  /// The range of user keys, which begin with a positive keyspace id. History keys sort after it.
  private static final KeyRange DATA =
      new KeyRange(Bytes.EMPTY, Bytes.wrap(new byte[] {(byte) 0x80}));

  private final Shard store;
  private final ShardCheckpoint checkpoint;
  private final Arc arc;
  private final Set<ByteString> leased;

  RebuiltShard(Shard store, ShardCheckpoint checkpoint) {
    this.store = store;
    this.checkpoint = checkpoint;
    arc = ChangeLogCoverage.arc(checkpoint.getArc());
    leased = new HashSet<>(checkpoint.getLeasedKeysList());
  }

  ByteString digest() {
    var digest = new StateDigest();
    try (Cursor cursor = scan(DATA, checkpoint.getDigestAtMs())) {
      while (cursor.next()) {
        if (cursor.version() > checkpoint.getDigestAfterVersion() && isIn(arc, cursor.key())) {
          digest.add(cursor);
        }
      }
    }
    return ByteString.copyFrom(digest.result().array());
  }

  void apply(Path changes) throws IOException {
    try (var in = new BufferedInputStream(Files.newInputStream(changes))) {
      while (Change.parseDelimitedFrom(in) instanceof Change change) {
        apply(change);
      }
    }
  }

  private void apply(Change change) {
    Bytes key = Bytes.wrap(change.getKey().toByteArray());
    store.write(
        change.hasValue()
            ? new WriteBatch()
                .put(
                    key,
                    Bytes.wrap(change.getValue().toByteArray()),
                    change.getExpiresAtMs() == 0 ? Versioned.NEVER : change.getExpiresAtMs())
            : new WriteBatch().delete(key));
    if (change.getLeased()) {
      leased.add(change.getKey());
    } else {
      leased.remove(change.getKey());
    }
    if (store.wantsRotation()) {
      store.flush(Bytes.EMPTY);
    }
  }

  long lastVersion() {
    return store.lastSequence();
  }

  /// Returns a cursor over the keys unexpired at `atMs`, including leased and other shards' keys.
  Cursor scan(KeyRange range, long atMs) {
    try (Snapshot snapshot = store.snapshot()) {
      return snapshot.scan(range, Direction.FORWARD, atMs);
    }
  }

  /// Whether a key is to be restored: its hash lies in the range `part`, and it has no lease, which
  /// nobody would renew. After a split, tables also have keys of other shards.
  boolean restores(Bytes key, Arc part) {
    return isIn(part, key)
        && (leased.isEmpty() || !leased.contains(ByteString.copyFrom(key.array())));
  }

  private static boolean isIn(Arc arc, Bytes key) {
    return arc.equals(Arc.ALL) || arc.contains(ChangeLogCoverage.hash(key.array()));
  }
}
