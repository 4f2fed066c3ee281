package io.ringhold.backup;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.google.protobuf.ByteString;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.AvailableScan;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.ScanPart;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.client.Condition;
import io.ringhold.client.Operation;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.WriteBatch;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The keys of the selected AVAILABLE keyspaces at a restore point, in the scratch directory.
final class SavedAvailable {
  /// A keyspace is complete if it has every write that was acknowledged this long before the
  /// moment.
  static final Duration DELAY = Duration.ofMinutes(1);

  private static final int BUFFER_BYTES = 256 << 10;

  private final long untilMs;
  private final Restore.Selection selection;
  private final ScratchEngine scratch;
  private final Map<Integer, ScanPartChain> chains = new HashMap<>();
  private final Set<Integer> unselected = new HashSet<>();

  /// The keyspaces whose parts have been sorted into a store, by their ids.
  private final Map<Integer, Shard> stores = new HashMap<>();

  /// The moment. For a restore that ends at a segment, it is the upload of the last one so far.
  private long atMs;

  /// A keyspace that has not been listed so far did not exist at this time.
  private long listedAtMs;

  /// Downloads the backup's copies of the selected keyspaces.
  ///
  /// @param untilMs the latest write time to restore; [Long#MAX_VALUE] for all that is taken
  SavedAvailable(
      Repository repository,
      Manifest backup,
      long untilMs,
      Restore.Selection selection,
      ScratchEngine scratch,
      Consumer<String> progress)
      throws IOException {
    this.untilMs = untilMs;
    this.selection = selection;
    this.scratch = scratch;
    atMs = untilMs == Long.MAX_VALUE ? backup.getTakenAtMs() : untilMs;
    note(backup.getKeyspacesList());
    listedAtMs = backup.getTakenAtMs();
    for (AvailableScan scan : backup.getScansList()) {
      int id = scan.getKeyspaceId();
      // A backup of an older release does not say when it has read a keyspace.
      long assumedAtMs = scan.hasLast() || scan.getIncomplete() ? 0 : backup.getTakenAtMs();
      for (String name : unselected.contains(id) ? List.<String>of() : scan.getPartsList()) {
        progress.accept("fetching " + name);
        ScanPart part = ScanPart.parseFrom(repository.read(name));
        if (chain(id).addFromBackup(part, assumedAtMs)) {
          keep(id, part);
        }
      }
      var _ = chain(id).addFromBackup(scan.getLast(), assumedAtMs); // There may be no parts.
    }
  }

  /// Whether the keyspace is AVAILABLE, and the backup has no copy of it, or an incomplete one.
  static boolean lacks(Manifest backup, Keyspace keyspace) {
    return keyspace.hasAvailable()
        && backup.getScansList().stream()
            .noneMatch(scan -> scan.getKeyspaceId() == keyspace.getId() && !scan.getIncomplete());
  }

  static boolean isWithinDelay(long completeAtMs, long atMs) {
    return atMs - completeAtMs <= DELAY.toMillis();
  }

  /// Takes the next segment of the log. Segments may be missing, or come from several writers.
  void take(Segment segment) throws IOException {
    note(segment.getKeyspacesList());
    for (ScanPart part : segment.getAvailable().getPartsList()) {
      if (chain(part.getKeyspaceId()).addFromLog(part)) {
        keep(part.getKeyspaceId(), part);
      }
    }
    if (untilMs == Long.MAX_VALUE) {
      atMs = Math.max(atMs, segment.getKeyspacesAtMs());
    }
    // A later list would also lack a keyspace that was dropped after the moment.
    if (segment.getKeyspacesAtMs() <= untilMs) {
      long beforeMs = Math.min(HistoryReader.completeAtMs(segment), segment.getKeyspacesAtMs());
      listedAtMs = Math.max(listedAtMs, beforeMs);
    }
  }

  private void note(List<Keyspace> keyspaces) {
    for (Keyspace keyspace : keyspaces) {
      if (keyspace.hasAvailable()) {
        var _ = chain(keyspace.getId());
        if (!selection.has(keyspace)) {
          unselected.add(keyspace.getId());
        }
      }
    }
  }

  private synchronized ScanPartChain chain(int id) {
    return chains.computeIfAbsent(id, _ -> new ScanPartChain(untilMs, listedAtMs));
  }

  private void keep(int id, ScanPart part) throws IOException {
    if (!unselected.contains(id)) {
      try (var out =
          new BufferedOutputStream(Files.newOutputStream(file(id), CREATE, APPEND), BUFFER_BYTES)) {
        part.writeDelimitedTo(out);
      }
    }
  }

  private Path file(int id) {
    return scratch.directory.resolve("available-" + id);
  }

  /// Whether there is data of this AVAILABLE keyspace, so that it can be restored.
  boolean has(Keyspace keyspace) {
    return chain(keyspace.getId()).hasAllKeys() || isComplete(keyspace);
  }

  /// The keyspace has every write that was acknowledged before this time. It is 0 if there is none.
  long completeAtMs(Keyspace keyspace) {
    return Math.min(atMs, chain(keyspace.getId()).completeAtMs());
  }

  /// Whether each key is in a state that it had at the moment, or at most [#DELAY] before.
  boolean isComplete(Keyspace keyspace) {
    return isWithinDelay(completeAtMs(keyspace), atMs);
  }

  /// Gives `puts` a put for each saved value of each key with this prefix in an AVAILABLE keyspace,
  /// in the order of the keys. Call it only after the last [#take].
  void forEach(Keyspace keyspace, String prefix, Replay.Puts puts)
      throws IOException, InterruptedException {
    try (Snapshot snapshot = store(keyspace).snapshot();
        Cursor cursor = snapshot.scan(KeyRange.prefix(Bytes.utf8(prefix)), Direction.FORWARD)) {
      while (cursor.next()) {
        byte[] key = cursor.key().array();
        for (ByteString value : ScanPart.Entry.parseFrom(cursor.value().array()).getValuesList()) {
          puts.add(new Operation.Put(key, value.toByteArray(), Condition.NONE, Duration.ZERO));
        }
      }
    }
  }

  /// Returns a store with the last entry of each key. An incomplete keyspace gets all parts.
  private synchronized Shard store(Keyspace keyspace) throws IOException {
    int id = keyspace.getId();
    if (stores.get(id) instanceof Shard built) {
      return built;
    }
    Shard store = scratch.engine.openShard("available-" + id);
    BitSet numbers = chain(id).numbers();
    boolean takesAll = !isComplete(keyspace);
    if (Files.exists(file(id))) {
      try (var in = new BufferedInputStream(Files.newInputStream(file(id)), BUFFER_BYTES)) {
        for (int number = 0; ScanPart.parseDelimitedFrom(in) instanceof ScanPart part; number++) {
          if (takesAll || numbers.get(number)) {
            part.getEntriesList().forEach(entry -> apply(entry, store));
          }
        }
      }
      store.flush(Bytes.EMPTY); // The memtables of all stores share one budget.
      Files.delete(file(id));
    }
    stores.put(id, store);
    return store;
  }

  private static void apply(ScanPart.Entry entry, Shard store) {
    Bytes key = Bytes.wrap(entry.getKey().toByteArray());
    store.write(
        entry.getValuesCount() == 0
            ? new WriteBatch().delete(key)
            : new WriteBatch()
                .put(key, Bytes.wrap(entry.toBuilder().clearKey().build().toByteArray())));
    if (store.wantsRotation()) {
      store.flush(Bytes.EMPTY);
    }
  }
}
