package io.ringhold.server.transfer;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.failure.Causes;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/// The checkpoint and the digest that a node keeps of one replica while its `OpenBackup` is open.
public final class ReplicaBackup implements BackupSpaceLimit.Backup {
  private final int shard;
  private final Shard store;
  private final CheckpointProvider checkpoints;
  private final String id;
  private final Checkpoint checkpoint;
  private final BackupDigest digest;
  private final Consumer<StorageException> onDiskError;

  /// @param id the id of the checkpoint
  /// @param onDiskError fails the replica, as after an error of the disk in any other read
  public ReplicaBackup(
      int shard,
      Shard store,
      CheckpointProvider checkpoints,
      String id,
      BackupDigest digest,
      Consumer<StorageException> onDiskError)
      throws IOException {
    this.shard = shard;
    this.store = store;
    this.checkpoints = checkpoints;
    this.id = id;
    this.checkpoint = checkpoints.use(id);
    this.digest = digest;
    this.onDiskError = onDiskError;
  }

  /// Hashes the next piece of the entries that are newer than `afterVersion`, and returns its size,
  /// or 0 if the digest is complete. An error ends the backup, and damage also fails the replica.
  public long hashPiece(long afterVersion) throws IOException {
    long bytes = 0;
    try {
      digest.beginAfter(afterVersion);
      bytes = digest.readPiece();
    } catch (StorageException.Corruption e) {
      end(DamageCheck.run(store, e));
    } catch (StorageException e) {
      onDiskError.accept(e);
      end(Causes.withContext(e));
    }
    keep();
    return bytes;
  }

  /// Returns the digest, or empty bytes if it is not complete.
  public Bytes digest() {
    return digest.result();
  }

  /// Restarts the checkpoint's idle timeout. If the backup has been ended, it throws the reason.
  public void keep() throws IOException {
    var _ = checkpoints.use(id);
  }

  @Override
  public BackupSpaceLimit.Pinned pinned() {
    Map<UUID, Long> tables = new HashMap<>();
    if (digest.snapshot() instanceof Snapshot hashed) {
      tables.putAll(hashed.tableBytes());
    }
    for (Checkpoint.File file : checkpoint.files()) {
      if (file.table() instanceof UUID table) {
        tables.put(table, file.bytes());
      }
    }
    try (Snapshot live = store.snapshot()) {
      tables.keySet().removeAll(live.tableBytes().keySet());
      return new BackupSpaceLimit.Pinned(shard, tables, store.deadBytesInCheckpoints());
    } catch (StorageException.Closed _) {
      // The replica has moved away or is being rebuilt, so only the backup keeps its tables.
      return new BackupSpaceLimit.Pinned(shard, tables, 0);
    }
  }

  @Override
  public void end(String reason) {
    // In this order, so that whoever finds the digest closed also finds the reason.
    checkpoints.revoke(id, reason);
    digest.close();
  }
}
