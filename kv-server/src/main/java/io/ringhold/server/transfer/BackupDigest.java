package io.ringhold.server.transfer;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StateDigest;
import io.ringhold.storage.StorageException;
import org.jspecify.annotations.Nullable;

/// Hashes a replica's entries to verify a backup. It works in pieces, so the backup sets its speed.
public final class BackupDigest implements AutoCloseable {
  private static final int PIECE_BYTES = 128 << 10;

  private final Arc arc;
  private final long atMs;
  private final StateDigest digest = new StateDigest();

  /// The snapshot to hash, or null once the digest is complete or closed.
  private volatile @Nullable Snapshot snapshot;

  private @Nullable Cursor cursor;
  private long afterVersion;
  private Bytes result = Bytes.EMPTY;

  /// Prepares to hash the keys in the hash range `arc` that have not expired at `atMs`. The caller
  /// may close `snapshot` at once.
  public BackupDigest(Snapshot snapshot, Arc arc, long atMs) {
    // The digest may wait for hours. It must not keep a full memtable of each shard meanwhile.
    this.snapshot = snapshot.withCopyOfMemtables();
    this.arc = arc;
    this.atMs = atMs;
  }

  /// Starts hashing the entries that are newer than `version`, and reads no SSTable that has only
  /// older ones. Only the first call has an effect.
  synchronized void beginAfter(long version) {
    if (cursor == null && snapshot instanceof Snapshot whole) {
      afterVersion = version;
      try (whole) {
        Snapshot newer = whole.withoutTablesUpTo(version);
        snapshot = newer;
        cursor = newer.scanPastCache(StorageKeys.DATA, atMs);
      }
    }
  }

  /// Returns the snapshot that the digest keeps open, or null if it is complete or closed.
  @Nullable Snapshot snapshot() {
    return snapshot;
  }

  /// Hashes about 128 KiB of further entries. Returns the bytes read, or 0 if none were left. After
  /// an error the digest is closed, because a second try would skip what could not be read.
  synchronized long readPiece() {
    try {
      return hashPiece();
    } catch (StorageException e) {
      close();
      throw e;
    }
  }

  private long hashPiece() {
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
    if (snapshot instanceof Snapshot open) {
      open.close();
      snapshot = null;
    }
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
