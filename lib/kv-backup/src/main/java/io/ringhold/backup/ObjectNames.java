package io.ringhold.backup;

import io.ringhold.api.admin.v1.ShardCheckpoint;
import io.ringhold.api.backup.v1.Manifest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/// The names of the objects that hold a backup's data.
///
/// A name begins with the id of the backup that has uploaded the object first. So a backup never
/// uploads to a name that pruning may be about to delete. Tables of 0.3.0 and before lack that id.
final class ObjectNames {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int TIME_LENGTH = 15;
  private static final int TABLE_ID_LENGTH = 36;

  /// Matches the object names that backups write: a folder, then the id of a table or backup.
  private static final Pattern OURS =
      Pattern.compile("\\w+/([-0-9a-f]{36}|\\d{8}-\\d{6}-\\p{XDigit}{4}(\\.[-.\\w]+)?)");

  private ObjectNames() {}

  static String newBackupId(Instant now) {
    return TIME.format(now)
        + "-"
        + HexFormat.of().toHexDigits((short) ThreadLocalRandom.current().nextInt());
  }

  /// Returns when a backup began, by the clock of its `kv`.
  static Instant beganAt(String backup) {
    return TIME.parse(backup.substring(0, TIME_LENGTH), Instant::from);
  }

  static boolean isOurs(String name) {
    return OURS.matcher(name).matches();
  }

  /// Returns the id of the backup that a name begins with after its folder.
  static String backupOf(String name) {
    int dot = name.indexOf('.');
    return name.substring(name.indexOf('/') + 1, dot < 0 ? name.length() : dot);
  }

  /// Returns the id that the nodes have for a table, given the name of its object.
  static String tableId(String name) {
    return name.substring(Math.max(0, name.length() - TABLE_ID_LENGTH));
  }

  /// In a manifest, the field `table` of a file has the name of its object.
  static String of(String backup, ShardCheckpoint shard, ShardCheckpoint.File file) {
    return file.getTable().isEmpty()
        ? Repository.PARTS + backup + "." + shard.getArc().getShard() + "." + file.getName()
        : Repository.TABLES + file.getTable();
  }

  /// Returns the objects of a backup, each with its stored size, or 0 if the manifest lacks that.
  static SortedMap<String, Long> of(Manifest manifest) {
    SortedMap<String, Long> sizes = new TreeMap<>();
    manifest.getSegmentsList().forEach(name -> sizes.put(name, 0L));
    manifest
        .getScansList()
        .forEach(scan -> scan.getPartsList().forEach(name -> sizes.put(name, 0L)));
    for (ShardCheckpoint shard : manifest.getCheckpointsList()) {
      for (ShardCheckpoint.File file : shard.getFilesList()) {
        sizes.put(of(manifest.getId(), shard, file), file.getBytes() + Encryption.OVERHEAD);
      }
    }
    return sizes;
  }
}
