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
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rebuilds a cluster's data at one point in time from a backup and the change log, in a scratch
/// directory (see [ShardRebuilder]). When [#of] returns, every needed object was authentic, the log
/// had no gap, and each shard that is needed whole had the digest of its source replica.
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
  final Map<String, Keyspace> keyspaces = new TreeMap<>();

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
      Moment moment,
      Restore.Selection selection,
      Path scratchParent,
      Consumer<String> progress)
      throws IOException {
    this.repository = repository;
    this.selection = selection;
    this.progress = progress;
    point = RestorePoint.of(repository, moment);
    backup = point.backup();
    atMs = point.atMs();
    scratch = new ScratchEngine(scratchParent);
    try {
      openBackup();
      available =
          new SavedAvailable(repository, backup, point.untilMs(), selection, scratch, progress);
      List<Keyspace> afterwards = readLog();
      keepOnlySelected(afterwards);
      rebuilder = new ShardRebuilder(shards, progress);
      checkShards(afterwards);
    } catch (IOException | RuntimeException e) {
      scratch.close();
      throw e;
    }
  }

  /// Creates a replay of all data, which is fully verified and can restore any selection.
  public static Replay of(
      Repository repository, Moment moment, Path scratchParent, Consumer<String> progress)
      throws IOException {
    return of(repository, moment, Restore.Selection.ALL, scratchParent, progress);
  }

  /// Creates a replay that reads only the tables that `selection` needs, and can restore only that.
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
    return new Replay(repository, moment, selection, scratchParent, progress);
  }

  boolean has(Restore.Selection wanted) {
    return selection.isWhole() || selection.equals(wanted);
  }

  public String backupId() {
    return backup.getId();
  }

  /// When the backup was taken. AVAILABLE keyspaces are restored as of just before that time.
  public Instant backupAt() {
    return Instant.ofEpochMilli(backup.getTakenAtMs());
  }

  /// Returns the names of the AVAILABLE keyspaces whose data is in the backup.
  public List<String> available() {
    return names(keyspace -> keyspace.hasAvailable() && available.has(keyspace));
  }

  /// Returns the AVAILABLE keyspaces without data in the backup: created later, or unreadable.
  public List<String> leftOut() {
    return names(keyspace -> keyspace.hasAvailable() && !available.has(keyspace));
  }

  /// Whether the backup lacks the data of an AVAILABLE keyspace that existed when it was taken.
  public boolean isIncomplete() {
    return !Collections.disjoint(leftOut(), Repository.Summary.of(backup).leftOut());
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

  /// Whether writes from before the restore point may be missing because a shard's clock was ahead.
  public boolean lacksMisdatedWrites() {
    return lacksMisdatedWrites;
  }

  /// Whether a transaction may be restored in part. Only a replay up to a log segment risks that.
  public boolean maySplitTransactions() {
    return point.maySplitTransactions();
  }

  private void openBackup() throws IOException {
    backup.getKeyspacesList().forEach(this::add);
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

  private void keepOnlySelected(List<Keyspace> afterwards) throws IOException {
    if (selection.isWhole()) {
      return;
    }
    List<KeyRange> ranges =
        Stream.concat(keyspaces.values().stream(), afterwards.stream())
            .filter(keyspace -> selection.has(keyspace) && !keyspace.hasAvailable())
            .map(keyspace -> range(keyspace, selection.prefix()))
            .toList();
    for (SavedShard shard : shards) {
      shard.keepOnly(ranges);
    }
  }

  /// The roles and users of the restore point.
  AccessResponse access() {
    return backup.getAccess();
  }

  /// Checks the objects of all shards, which a restore must do before it changes a key that exists.
  void verify() throws IOException {
    rebuilder.forEach(_ -> {});
  }

  /// Downloads all selected data, so that restoring it needs the repository no more.
  void fetchAll() throws IOException {
    rebuilder.join();
  }

  private void checkShards(List<Keyspace> afterwards) throws IOException {
    Set<Keyspace> withKeys = new HashSet<>();
    rebuilder.forEach(
        wave -> afterwards.stream().filter(later -> hasKeys(wave, later)).forEach(withKeys::add));
    for (Keyspace later : afterwards) {
      if (wasCreatedInTime(later, withKeys.contains(later))) {
        add(later);
      }
    }
  }

  /// Fetches the log up to the restore point for the shards. Returns the keyspaces listed in the
  /// fetched segments that reach past that point, as they may have been created just before it.
  private List<Keyspace> readLog() throws IOException {
    Set<Keyspace> afterwards = new LinkedHashSet<>();
    List<SegmentName> log = repository.log().stream().filter(point::mayNeed).toList();
    try (var objects =
        new OrderedPrefetcher<SegmentName, byte[]>(
            log, SEGMENTS_AHEAD, name -> repository.read(name.toString()))) {
      for (SegmentName name : log) {
        if (completeAtMs() > point.untilMs()) {
          break;
        }
        progress.accept("fetching the log of " + Instant.ofEpochMilli(name.newestAtMs()));
        Segment segment = Segment.parseFrom(objects.next());
        for (SavedShard shard : shards) {
          shard.take(segment, point.untilMs());
        }
        lacksMisdatedWrites |=
            name.newestAtMs() > point.untilMs() && LogTail.isAhead(name, segment);
        if (Math.max(name.newestAtMs(), segment.getKeyspacesAtMs()) <= point.untilMs()) {
          keyspaces.clear();
          segment.getKeyspacesList().forEach(this::add);
        } else {
          // Not only the first list: if the shipper's clock is ahead, that one is too old.
          afterwards.addAll(segment.getKeyspacesList());
        }
      }
    }
    if (!hasReachedRestorePoint()) {
      throw new BackupException(
          "%s cannot be restored, because the log after backup %s ends earlier or has a gap. The last moment that can be restored from it is: --to %s"
              .formatted(to(), backup.getId(), Instant.ofEpochMilli(completeAtMs() - 1)));
    }
    return List.copyOf(afterwards);
  }

  private boolean hasReachedRestorePoint() throws IOException {
    if (point.segment() instanceof SegmentName end) {
      Segment last = repository.segment(end);
      return shards.stream().allMatch(shard -> shard.hasTaken(last));
    }
    return completeAtMs() > atMs;
  }

  private void add(Keyspace keyspace) {
    keyspaces.put(keyspace.getName(), keyspace);
  }

  /// Whether to add a keyspace that the log first lists after the restore point. A STRONG one is
  /// added if it had keys by then; an AVAILABLE one if its name is new, to report it as left out.
  private boolean wasCreatedInTime(Keyspace later, boolean hasKeys) {
    Keyspace known = keyspaces.get(later.getName());
    if (known != null && known.getId() == later.getId()) {
      return false;
    }
    return later.hasAvailable() ? known == null : hasKeys;
  }

  private boolean hasKeys(List<ShardSlice> wave, Keyspace keyspace) {
    return wave.stream()
        .anyMatch(slice -> {
          try (Cursor cursor = slice.shard().scan(range(keyspace, ""), atMs)) {
            return cursor.next();
          }
        });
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
