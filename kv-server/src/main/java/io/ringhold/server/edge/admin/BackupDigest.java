package io.ringhold.server.edge.admin;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StateDigest;
import org.jspecify.annotations.Nullable;

/// Hashes a replica's entries to verify a backup. It works in pieces, so the backup sets its speed.
final class BackupDigest implements AutoCloseable {
  private static final int PIECE_BYTES = 128 << 10;

  private final Arc arc;
  private final long atMs;
  private final StateDigest digest = new StateDigest();

  /// The snapshot to hash. It pins memtables, so it is closed and set to null when hashing begins.
  private @Nullable Snapshot unread;

  private @Nullable Cursor cursor;
  private long afterVersion;
  private Bytes result = Bytes.EMPTY;

  /// Prepares to hash the keys in the hash range `arc` that have not expired at `atMs`. It takes
  /// its own reference to `snapshot`, so the caller may close it at once.
  BackupDigest(Snapshot snapshot, Arc arc, long atMs) {
    unread = snapshot.withoutTablesUpTo(0);
    this.arc = arc;
    this.atMs = atMs;
  }

  /// Starts hashing the entries that are newer than `version`, and reads no SSTable that has only
  /// older ones. Only the first call has an effect.
  synchronized void beginAfter(long version) {
    if (unread instanceof Snapshot whole) {
      unread = null;
      afterVersion = version;
      try (whole;
          Snapshot newer = whole.withoutTablesUpTo(version)) {
        cursor = newer.scan(StorageKeys.DATA, Direction.FORWARD, atMs);
      }
    }
  }

  /// Hashes about 128 KiB of further entries. Returns the bytes read, or 0 if none were left.
  synchronized long readPiece() {
    long bytes = 0;
    while (cursor != null && bytes < PIECE_BYTES) {
      if (cursor.next()) {
        bytes += cursor.current().keyLength() + cursor.current().valueLength();
        if (cursor.version() > afterVersion && StorageKeys.isIn(arc, cursor.key())) {
          digest.add(cursor);
        }
      } else {
        result = digest.result();
        close();
      }
    }
    return bytes;
  }

  /// Returns the digest, or empty bytes if not all entries have been read.
  synchronized Bytes result() {
    return result;
  }

  @Override
  public synchronized void close() {
    if (unread != null) {
      unread.close();
      unread = null;
    }
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
