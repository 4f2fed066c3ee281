package io.ringhold.backup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.storage.CheckpointWriter;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.entry.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SortedMap;

/// Writes a [ShardSlice] as SSTables for the target cluster of a restore, with its keyspace ids.
///
/// @param saved the STRONG keyspaces of the backup, by the ids of their targets
/// @param markerId the id of the keyspace that gets the [InstallRecord]
record SliceTableWriter(Replay replay, SortedMap<Integer, Keyspace> saved, int markerId) {
  /// The highest version that a restore may give a key. It leaves room for 2^50 later writes below
  /// 2^53. Larger JSON numbers lose digits in JavaScript and other languages.
  private static final long VERSION_MAX = (1L << 53) - (1L << 50);

  /// Whether the sum of the two versions leaves the shard room for its later writes. Versions begin
  /// near 2^51 after a recovery, and restoring a backup into its own cluster roughly doubles them.
  static boolean versionsFit(long reserved, long lastOfBackup) {
    return reserved + lastOfBackup <= VERSION_MAX;
  }

  /// Returns a hash of the mapping from saved to target keyspace ids, to detect a changed one.
  long targets() {
    Hasher hash = Hashing.sha256().newHasher();
    saved.forEach((id, keyspace) -> hash.putInt(id).putInt(keyspace.getId()));
    return hash.hash().asLong();
  }

  /// Writes the slice and its [InstallRecord] as SSTables. `reserved`, the version that the target
  /// shard reserved for the restore, is added to each key's version. So restored versions exceed
  /// all earlier ones of the target, and later writes get versions above the backup's.
  void write(ShardSlice slice, long reserved, CheckpointWriter out) throws IOException {
    long keys = 0;
    for (var keyspace : saved.headMap(markerId).entrySet()) {
      keys += copy(slice, keyspace.getValue(), keyspace.getKey(), reserved, out);
    }
    // The record has the count, but comes before these in the order of keys.
    for (Keyspace keyspace : saved.tailMap(markerId).values()) {
      keys += count(slice, keyspace);
    }
    out.add(
        entry(
            new InstallRecord(slice.arc(), targets(), keys),
            reserved + slice.shard().lastVersion() + 1));
    for (var keyspace : saved.tailMap(markerId).entrySet()) {
      var _ = copy(slice, keyspace.getValue(), keyspace.getKey(), reserved, out);
    }
    out.finish();
  }

  private long copy(
      ShardSlice slice, Keyspace keyspace, int id, long reserved, CheckpointWriter out)
      throws IOException {
    long keys = 0;
    var moved = new Entry();
    try (Cursor cursor = replay.scan(slice, keyspace, "")) {
      for (; slice.next(cursor); keys++) {
        Entry old = cursor.current();
        byte[] key = ByteBuffer.wrap(old.copyOfKey()).putInt(id).array();
        long version = reserved + old.sequence();
        long tag =
            old.storedAt() == old.valueAt() ? Entry.put(version) : Entry.expiringPut(version);
        moved.at(tag, key, 0, key.length, old.valueBytes(), old.storedAt(), old.storedLength());
        out.add(moved);
      }
    }
    return keys;
  }

  private long count(ShardSlice slice, Keyspace keyspace) {
    long keys = 0;
    try (Cursor cursor = replay.scan(slice, keyspace, "")) {
      while (slice.next(cursor)) {
        keys++;
      }
    }
    return keys;
  }

  private Entry entry(InstallRecord record, long version) {
    byte[] name = record.key();
    byte[] key =
        ByteBuffer.allocate(Integer.BYTES + name.length).putInt(markerId).put(name).array();
    byte[] value = record.value();
    var entry = new Entry();
    entry.at(Entry.put(version), key, 0, key.length, value, 0, value.length);
    return entry;
  }
}
