package io.ringhold.backup;

import io.ringhold.api.admin.v1.ClusterResponse;
import io.ringhold.api.admin.v1.Keyspace;
import io.ringhold.api.backup.v1.AvailableChanges;
import io.ringhold.api.backup.v1.AvailableScan;
import io.ringhold.api.backup.v1.Manifest;
import io.ringhold.api.backup.v1.ScanPart;
import io.ringhold.api.backup.v1.Segment;
import io.ringhold.backup.ScanPartReader.Result;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Reads the changes of the AVAILABLE keyspaces for the segments of the log (ADR 60).
final class AvailableLog {
  /// A segment gets no more pages once it has this many bytes of AVAILABLE keyspaces.
  static final int SEGMENT_BYTES = 8 << 20;

  private static final Duration READING_MAX = Duration.ofSeconds(2);

  /// The limit until each shard has had one turn, which takes long with many keyspaces or a slow
  /// node.
  private static final Duration FIRST_TURNS_MAX = Duration.ofSeconds(10);

  /// The limit while STRONG changes wait. A shard forgets those, whereas changed keys can wait.
  private static final Duration READING_MAX_IF_BEHIND = Duration.ofMillis(100);

  private final AdminRpcClient nodes;
  private final InstantSource clock;

  /// The last stored part of each keyspace by its id, without the entries.
  private final Map<Integer, ScanPart> last = new HashMap<>();

  /// Gives the predecessor for a keyspace that `last` lacks. Once the log continues something, such
  /// a keyspace is new. Before that, the backup that the log needs anyway copies its keys.
  private IntFunction<ScanPart> unknown = ScanPartReader::gap;

  private boolean isStrongBehind;

  /// @param more whether more changes are waiting, so that the next call should follow at once
  /// @param hasGap whether a keyspace goes on from the present, so that it needs a new backup
  /// @param problem why the newest moment lacks changes of a keyspace, or null
  record Read(AvailableChanges changes, boolean more, boolean hasGap, @Nullable String problem) {}

  AvailableLog(AdminRpcClient nodes, Repository repository) {
    this.nodes = nodes;
    clock = repository.clock;
  }

  void continueAfter(Segment segment) {
    restart(segment.hasAvailable() ? List.of() : segment.getKeyspacesList());
    for (ScanPart part : segment.getAvailable().getPartsList()) {
      last.put(part.getKeyspaceId(), part.toBuilder().clearEntries().build());
    }
    isStrongBehind = HistoryReader.hasMore(segment);
  }

  void continueAfter(Manifest backup) {
    restart(backup.getKeyspacesList());
    for (AvailableScan scan : backup.getScansList()) {
      if (scan.hasLast() && !scan.getIncomplete()) {
        last.put(
            scan.getKeyspaceId(),
            ScanPart.newBuilder()
                .setKeyspaceId(scan.getKeyspaceId())
                .addAllPositions(scan.getLast().getPositionsList())
                .setPreviousUntilMs(scan.getLast().getCompleteAtMs())
                .build());
      }
    }
  }

  private void restart(List<Keyspace> withoutPosition) {
    last.clear();
    withoutPosition.forEach(one -> last.put(one.getId(), ScanPartReader.gap(one.getId())));
    unknown = ScanPartReader::beforeAllKeys;
  }

  /// Returns the time of the newest read of an AVAILABLE keyspace in a segment, or 0.
  static long newestAtMs(Segment segment) {
    return segment.getAvailable().getPartsList().stream()
        .mapToLong(ScanPart::getReadAtMs)
        .reduce(0, Math::max);
  }

  /// Reads the next changes of all AVAILABLE keyspaces. Only `continueAfter` advances the position.
  Read read(ClusterResponse cluster) throws InterruptedException {
    var reading = new Reading();
    for (Keyspace keyspace : cluster.getKeyspacesList()) {
      if (keyspace.hasAvailable()) {
        int id = keyspace.getId();
        reading.readers.put(
            keyspace, new ScanPartReader(nodes, last.getOrDefault(id, unknown.apply(id)), false));
      }
    }
    try {
      if (ScanPartReader.isSupportedBy(cluster)) {
        reading.readPages();
      } else {
        reading.readers.keySet().forEach(one -> reading.note(one, Result.UNSUPPORTED));
      }
    } catch (IOException e) {
      reading.problem = "the changes of AVAILABLE keyspaces cannot be read: " + e.getMessage();
    }
    return reading.end();
  }

  /// The state of one call of [#read].
  private final class Reading {
    private record Shard(Keyspace keyspace, ScanPartReader reader, int number) {
      long completeAtMs() {
        return reader.positions().get(number).getCompleteAtMs();
      }

      boolean isInPass() {
        return reader.positions().get(number).getPassCount() > 0;
      }
    }

    final Map<Keyspace, ScanPartReader> readers = new LinkedHashMap<>();
    boolean more;
    boolean hasGap;
    @Nullable String problem;

    /// Reads one page of each shard in turn, until each has ended a pass or a limit is reached.
    void readPages() throws IOException, InterruptedException {
      long beganAtMs = clock.millis();
      List<Shard> shards = new ArrayList<>();
      for (var one : readers.entrySet()) {
        begin(one.getKey(), one.getValue());
        for (int number = 0; number < one.getValue().positions().size(); number++) {
          shards.add(new Shard(one.getKey(), one.getValue(), number));
        }
      }
      // A limit may end the reading before each shard has had its turn.
      shards.sort(Comparator.comparingLong(Shard::completeAtMs));
      Queue<Shard> turns = new ArrayDeque<>(shards);
      for (int taken = 1; turns.poll() instanceof Shard shard; taken++) {
        Keyspace keyspace = shard.keyspace();
        switch (shard.reader().read(shard.number())) {
          case MORE -> turns.add(shard);
          case POSITION_GONE -> {
            turns.removeIf(other -> other.keyspace().equals(keyspace));
            var reader = new ScanPartReader(nodes, ScanPartReader.gap(keyspace.getId()), false);
            readers.put(keyspace, reader);
            begin(keyspace, reader);
          }
          case Result result -> note(keyspace, result);
        }
        if (readers.values().stream().mapToLong(ScanPartReader::bytes).sum() >= SEGMENT_BYTES) {
          more = !turns.isEmpty();
          return;
        }
        Duration limit = taken < shards.size() ? FIRST_TURNS_MAX : READING_MAX;
        if (clock.millis() - beganAtMs
            >= (isStrongBehind ? READING_MAX_IF_BEHIND : limit).toMillis()) {
          // Idle shards that have had no turn are no reason to hurry, or follow would never pause.
          more = turns.stream().anyMatch(Shard::isInPass);
          return;
        }
      }
    }

    private void begin(Keyspace keyspace, ScanPartReader reader)
        throws IOException, InterruptedException {
      boolean wasInGap = reader.isInGap();
      note(keyspace, reader.begin(keyspace.getAvailable().getShardsCount()));
      hasGap |= wasInGap && !reader.isInGap();
    }

    void note(Keyspace keyspace, Result result) {
      switch (result) {
        case MORE, DONE, POSITION_GONE -> {}
        case TOO_FEW_REPLICAS ->
            problem =
                "the changes of the AVAILABLE keyspace %s are not saved, because too few of its replicas answer. They are saved when the replicas are back. See: kv health"
                    .formatted(keyspace.getName());
        case UNSUPPORTED ->
            problem =
                "the changes of the AVAILABLE keyspace %s are not saved, because nodes run an older release. Finish the upgrade"
                    .formatted(keyspace.getName());
      }
    }

    Read end() {
      var changes = AvailableChanges.newBuilder();
      readers.values().forEach(reader -> changes.addParts(reader.build()));
      long nowMs =
          changes.getPartsList().stream().mapToLong(ScanPart::getReadAtMs).reduce(0, Math::max);
      int index = 0;
      for (Keyspace keyspace : readers.keySet()) {
        long completeAtMs = changes.getParts(index++).getCompleteAtMs();
        if (problem == null && !SavedAvailable.isWithinDelay(completeAtMs, nowMs)) {
          problem =
              "the newest changes of the AVAILABLE keyspace %s are not saved yet, because follow is behind. If that lasts, write less to it, or run follow nearer to the cluster"
                  .formatted(keyspace.getName());
        }
      }
      return new Read(changes.build(), more, hasGap, problem);
    }
  }
}
