package io.ringhold.backup;

import io.ringhold.api.admin.v1.AccessResponse;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.client.Condition;
import io.ringhold.client.Operation;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Versioned;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Rebuilds a cluster's data at one point in time from a backup and the change log, in a scratch
/// directory. When [#of] returns, the log had no gap, and all needed objects were there.
///
/// A shard is checked when it is rebuilt: its objects must be authentic, and it must have the
/// digest of its source replica. That has happened for all shards unless they are large (see
/// [ShardRebuilder]).
public final class Replay implements AutoCloseable {
  private static final Duration TTL_MAX = Duration.ofDays(36_500);

  private static final int SEGMENTS_AHEAD = 4;

  final Repository repository;
  final ScratchEngine scratch;
  private final Consumer<String> progress;
  final Manifest backup;
  final long atMs;
  private final RestorePoint point;
  private boolean lacksMisdatedWrites;
  final List<SavedShard> shards = new ArrayList<>();
  final ShardRebuilder rebuilder;
  final SavedAvailable available;
  private final Restore.Selection selection;

  /// The keyspaces that existed at the restore point, by name.
  final Map<String, Keyspace> keyspaces;

  private final SavedCatalog catalog;
  private final Set<String> mismatched = new TreeSet<>();

  /// The point in time to rebuild. If all fields are null, it is the last one in the repository.
  ///
  /// @param backup null for the last backup before `at`
  /// @param at null for the moment of `backup`
  /// @param segment in place of `at`, the name of the last segment of the log to apply
  public record Moment(@Nullable String backup, @Nullable Instant at, @Nullable String segment) {
    public static final Moment LATEST = new Moment(null, null);

    public Moment(@Nullable String backup, @Nullable Instant at) {
      this(backup, at, null);
    }
  }

  private Replay(
      Repository repository,
      RestorePoint point,
      Restore.Selection selection,
      Path scratchParent,
      Consumer<String> progress)
      throws IOException {
    this.repository = repository;
    this.selection = selection;
    this.progress = progress;
    this.point = point;
    backup = point.backup();
    atMs = point.atMs();
    catalog = new SavedCatalog(backup, point.untilMs());
    scratch = new ScratchEngine(scratchParent);
    try {
      openBackup();
      available =
          new SavedAvailable(repository, backup, point.untilMs(), selection, scratch, progress);
      readLog();
      keyspaces = catalog.keyspaces();
      keepOnlySelected();
      rebuilder = new ShardRebuilder(repository, shards, scratch.directory, progress);
    } catch (IOException | RuntimeException e) {
      abandon(e);
      throw e;
    }
  }

  private void abandon(Exception cause) {
    scratch.close();
    if (cause instanceof DamageException damage) {
      new Findings(repository).record(damage);
    }
  }

  /// Checks all of a backup and of the log up to a moment, and records the result in the
  /// repository. Unlike a restore, it does not fall back on an older backup.
  public static Replay verified(
      Repository repository, Moment moment, Path scratchParent, Consumer<String> progress)
      throws IOException {
    RestorePoint point = RestorePoint.of(repository, moment);
    var replay = new Replay(repository, point, Restore.Selection.ALL, scratchParent, progress);
    try {
      replay.rebuilder.checkAll();
      new Findings(repository).recordVerified(point.backup());
      replay.checkFindings();
      if (moment.equals(Moment.LATEST)) {
        for (String lost : Inventory.lost(repository, id -> id.compareTo(replay.backupId()) > 0)) {
          throw DamageException.of(
              repository.bucket, Repository.BACKUPS + lost, "damaged or missing");
        }
      }
      return replay;
    } catch (IOException | RuntimeException e) {
      replay.scratch.close();
      throw e;
    }
  }

  /// Creates a replay of all data, which can restore any selection.
  public static Replay of(
      Repository repository, Moment moment, Path scratchParent, Consumer<String> progress)
      throws IOException {
    return of(repository, moment, Restore.Selection.ALL, scratchParent, progress);
  }

  /// Creates a replay that reads only the tables that `selection` needs, and can restore only that.
  /// If the backup is damaged and `moment` names none, it tries the older ones with the log.
  ///
  /// @param scratchParent a directory with room for a few shards, and the log since the backup
  /// @param progress is called by several threads
  public static Replay of(
      Repository repository,
      Moment moment,
      Restore.Selection selection,
      Path scratchParent,
      Consumer<String> progress)
      throws IOException {
    RestorePoint point = RestorePoint.of(repository, moment);
    try {
      return begun(repository, point, selection, scratchParent, progress);
    } catch (DamageException damage) {
      for (Repository.Summary older :
          moment.backup() == null ? repository.list().reversed() : List.<Repository.Summary>of()) {
        if (older.takenAt().toEpochMilli() >= point.backup().getTakenAtMs()) {
          continue;
        }
        try {
          var manifest = Manifest.parseFrom(repository.read(Repository.BACKUPS + older.id()));
          Replay replay =
              begun(repository, point.from(manifest), selection, scratchParent, progress);
          repository.warn(
              "backup %s is used with the log instead of %s, which cannot be restored because of %s"
                  .formatted(
                      older.id(),
                      point.backup().getId(),
                      Collections.min(damage.objects.keySet())));
          return replay;
        } catch (DamageException _) {
          // A still older backup may not need the damaged object.
        } catch (BackupException _) {
          break; // The log has a gap, which older backups would meet too.
        }
      }
      throw damage;
    }
  }

  private static Replay begun(
      Repository repository,
      RestorePoint point,
      Restore.Selection selection,
      Path scratchParent,
      Consumer<String> progress)
      throws IOException {
    var replay = new Replay(repository, point, selection, scratchParent, progress);
    try {
      replay.checkFindings();
      replay.rebuilder.begin();
      return replay;
    } catch (IOException | RuntimeException e) {
      replay.abandon(e);
      throw e;
    }
  }

  /// Looks at the needed tables that an earlier check has found unusable. A damaged one may have
  /// been put back since.
  private void checkFindings() throws IOException {
    Map<String, Findings.Kind> found = new Findings(repository).unusable();
    for (SavedShard shard : shards) {
      for (String table : shard.tables().keySet()) {
        if (found.get(table) == Findings.Kind.MISMATCHED) {
          mismatched.add(table);
        } else if (found.containsKey(table) && !repository.isWhole(table)) {
          throw DamageException.of(repository.bucket, table, "damaged or missing");
        }
      }
    }
  }

  boolean has(Restore.Selection wanted) {
    return selection.isWhole() || selection.equals(wanted);
  }

  public String backupId() {
    return backup.getId();
  }

  public Instant backupAt() {
    return Instant.ofEpochMilli(backup.getTakenAtMs());
  }

  /// Returns the selected AVAILABLE keyspaces of which the repository has no data at all.
  public List<String> leftOut() {
    return names(
        keyspace -> selection.has(keyspace) && keyspace.hasAvailable() && !available.has(keyspace));
  }

  /// Returns a sentence for each thing that the selected data lacks, or may lack.
  public List<String> lacks() {
    List<String> lacks = new ArrayList<>(catalog.doubts(selection));
    if (!leftOut().isEmpty()) {
      lacks.add(
          "backup %s and its log lack these AVAILABLE keyspaces: %s. If another backup has one, restore it with --backup OTHER --keyspace NAME"
              .formatted(backupId(), String.join(", ", leftOut())));
    }
    for (Keyspace keyspace : keyspaces.values()) {
      if (selection.has(keyspace)
          && keyspace.hasAvailable()
          && available.has(keyspace)
          && !available.isComplete(keyspace)) {
        long completeAtMs = available.completeAtMs(keyspace);
        lacks.add(
            "the AVAILABLE keyspace %s may lack writes%s, because the repository does not have them"
                .formatted(
                    keyspace.getName(),
                    completeAtMs == 0
                        ? ""
                        : " from " + Instant.ofEpochMilli(completeAtMs) + " on"));
      }
    }
    if (lacksMisdatedWrites) {
      lacks.add(
          "the time of a shard was ahead, so writes from before %s may have a later time, and are left out. To get all writes, leave out --to"
              .formatted(at()));
    }
    if (!mismatched.isEmpty()) {
      lacks.add(
          "backup %s shares %s with a backup that differs from the replica that it was taken from, so some values may be wrong. If the cluster still runs, make a new backup"
              .formatted(backupId(), Collections.min(mismatched)));
    }
    return lacks;
  }

  /// Returns the marker keyspaces (`restoring-...`) of restores that were running in the source
  /// cluster at the restore point. If there are any, keys were missing or about to be replaced.
  public List<String> unfinishedRestores() {
    return names(RestoreMarker::is);
  }

  private List<String> names(Predicate<Keyspace> which) {
    return keyspaces.values().stream().filter(which).map(Keyspace::getName).toList();
  }

  public Instant at() {
    return Instant.ofEpochMilli(atMs);
  }

  /// The value of `--to` that rebuilds the same data again.
  public String to() {
    return point.segment() instanceof SegmentName end ? end.toString() : at().toString();
  }

  /// Whether a transaction may be restored in part. Only a replay up to a log segment risks that.
  public boolean maySplitTransactions() {
    return point.maySplitTransactions();
  }

  private void openBackup() throws IOException {
    for (int index = 0; index < backup.getCheckpointsCount(); index++) {
      shards.add(new SavedShard(repository, backup, index, scratch));
    }
    for (String name : backup.getSegmentsList()) {
      Segment segment = Segment.parseFrom(repository.read(name));
      for (SavedShard shard : shards) {
        shard.takeBeforeDigest(segment);
        shard.take(segment, point.untilMs());
      }
    }
  }

  private void keepOnlySelected() throws IOException {
    if (selection.isWhole()) {
      return;
    }
    List<KeyRange> ranges =
        keyspaces.values().stream()
            .filter(keyspace -> selection.has(keyspace) && !keyspace.hasAvailable())
            .map(keyspace -> range(keyspace, selection.prefix()))
            .toList();
    for (SavedShard shard : shards) {
      shard.keepOnly(ranges);
    }
  }

  /// The roles and users of the restore point.
  AccessResponse access() {
    return catalog.access();
  }

  /// Checks the objects of all shards, which a restore must do before it changes a key that exists.
  void verify() throws IOException {
    rebuilder.verify();
  }

  /// Downloads all selected data, so that restoring it needs the repository no more.
  void fetchAll() throws IOException {
    rebuilder.join();
  }

  /// Fetches the log up to the restore point. It skips a damaged segment, because the shards may
  /// have had no changes in it, or another segment may have them too.
  private void readLog() throws IOException {
    List<SegmentName> log = repository.log().stream().filter(point::mayNeed).toList();
    List<String> damaged = new ArrayList<>();
    try (var segments = new OrderedPrefetcher<>(log, SEGMENTS_AHEAD, repository::segmentIfWhole)) {
      for (SegmentName name : log) {
        if (completeAtMs() > point.untilMs() && catalog.isSettled()) {
          break;
        }
        progress.accept("fetching the log of " + Instant.ofEpochMilli(name.newestAtMs()));
        if (!(segments.next().orElse(null) instanceof Segment segment)) {
          damaged.add(name.toString());
          continue;
        }
        lacksMisdatedWrites |=
            completeAtMs() <= point.untilMs()
                && name.newestAtMs() > point.untilMs()
                && LogTail.isAhead(name, segment);
        for (SavedShard shard : shards) {
          shard.take(segment, point.untilMs());
        }
        catalog.take(segment);
        available.take(segment);
      }
    }
    if (!hasReachedRestorePoint()) {
      throw new BackupException(
          "%s cannot be restored, because the log after backup %s %s. The last moment that can be restored from it is: --to %s"
              .formatted(
                  to(),
                  backup.getId(),
                  damaged.isEmpty()
                      ? "ends earlier or has a gap"
                      : "has the damaged segment " + damaged.getFirst(),
                  Instant.ofEpochMilli(completeAtMs() - 1)));
    }
  }

  private boolean hasReachedRestorePoint() throws IOException {
    if (point.segment() instanceof SegmentName end) {
      Segment last = repository.segment(end);
      return shards.stream().allMatch(shard -> shard.hasTaken(last));
    }
    return completeAtMs() > atMs;
  }

  private static KeyRange range(Keyspace keyspace, String prefix) {
    return KeyRange.prefix(
        Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(keyspace.getId()).array())
            .concat(Bytes.utf8(prefix)));
  }

  /// Gives `entries` each key with this prefix, and its value, that a restore would write to a
  /// STRONG keyspace, in no order. There are none if it did not exist at the restore point.
  public void read(String keyspace, String prefix, BiConsumer<byte[], byte[]> entries)
      throws IOException, InterruptedException {
    if (keyspaces.get(keyspace) instanceof Keyspace saved) {
      rebuilder.forEach(
          wave -> forEach(wave, saved, prefix, put -> entries.accept(put.key(), put.value())));
    }
  }

  interface Puts {
    void add(Operation.Put put) throws InterruptedException;
  }

  /// Returns a cursor over the keys with a prefix that have expired neither at the restore point
  /// nor by now. Advance it with [ShardSlice#next], which skips leased and foreign keys.
  Cursor scan(ShardSlice slice, Keyspace keyspace, String prefix) {
    return slice.shard().scan(range(keyspace, prefix), Math.max(atMs, repository.clock.millis()));
  }

  /// Gives `puts` a put-if-absent for each saved key with this prefix in a STRONG keyspace. It
  /// takes one key from each slice in turn, so that all shards of the target cluster have work.
  void forEach(List<ShardSlice> slices, Keyspace keyspace, String prefix, Puts puts)
      throws InterruptedException {
    record Reading(ShardSlice slice, Cursor cursor) {}
    Queue<Reading> turns = new ArrayDeque<>();
    try {
      slices.forEach(slice -> turns.add(new Reading(slice, scan(slice, keyspace, prefix))));
      while (turns.peek() instanceof Reading(var slice, var cursor)) {
        if (slice.next(cursor)) {
          put(cursor, puts);
          turns.add(turns.remove());
        } else {
          turns.remove().cursor().close();
        }
      }
    } finally {
      turns.forEach(reading -> reading.cursor().close());
    }
  }

  private void put(Cursor cursor, Puts puts) throws InterruptedException {
    Bytes key = cursor.key();
    // A clock that is behind the shard's would turn the longest time to live into one that is
    // refused.
    long leftMs = Math.min(cursor.expiresAtMs() - repository.clock.millis(), TTL_MAX.toMillis());
    if (leftMs > 0) {
      puts.add(
          new Operation.Put(
              key.slice(Integer.BYTES, key.length()).array(),
              cursor.value().array(),
              Condition.IF_ABSENT,
              Duration.ofMillis(cursor.expiresAtMs() == Versioned.NEVER ? 0 : leftMs)));
    }
  }

  private long completeAtMs() {
    return shards.stream().mapToLong(SavedShard::completeAtMs).min().orElseThrow();
  }

  @Override
  public void close() {
    scratch.close();
  }
}
