package io.ringhold.backup;

import static java.util.Objects.requireNonNull;

import io.ringhold.api.admin.v1.HistoryPage;
import io.ringhold.api.admin.v1.ShardArc;
import io.ringhold.api.v1.Change;
import io.ringhold.ring.Arc;
import io.ringhold.ring.KeyHash;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Picks from pages of the change log the changes that one shard's checkpoint lacks. Pages may
/// overlap, and may belong to shards that were split off later. Nothing after a gap is taken.
final class ChangeLogCoverage {
  private record Reached(long version, long completeAtMs) {}

  private final Arc whole;

  /// By each subrange's first hash: the version and time up to which all its changes were seen.
  private final NavigableMap<Long, Reached> pieces = new TreeMap<>(Long::compareUnsigned);

  ChangeLogCoverage(Arc whole, long version) {
    this.whole = whole;
    pieces.put(whole.start(), new Reached(version, 0));
  }

  static Arc arc(ShardArc arc) {
    return new Arc(arc.getStart(), arc.getEnd());
  }

  static long hash(byte[] storageKey) {
    return KeyHash.of(Arrays.copyOfRange(storageKey, Integer.BYTES, storageKey.length));
  }

  List<Change> take(HistoryPage page) {
    Arc arc = arc(page.getArc());
    if (!whole.covers(arc)) {
      return List.of();
    } // another shard, or from before the checkpoint
    Stream.of(arc.start(), arc.end())
        .filter(whole::contains)
        .forEach(border -> pieces.put(border, at(border)));
    List<Change> missing =
        page.getChangesList().stream()
            .filter(change -> {
              Reached reached = at(hash(change.getKey().toByteArray()));
              return continues(page, reached) && change.getVersion() > reached.version();
            })
            .toList();
    pieces.replaceAll((start, reached) ->
        arc.contains(start) && continues(page, reached)
            ? new Reached(
                Math.max(reached.version(), page.getVersion()),
                Math.max(reached.completeAtMs(), page.getCompleteAtMs()))
            : reached);
    return missing;
  }

  /// Whether the pages taken so far cover this page's hash range up to its version, with no gap.
  boolean hasTaken(HistoryPage page) {
    Arc arc = arc(page.getArc());
    return pieces.entrySet().stream()
        .filter(piece -> arc.contains(piece.getKey()))
        .allMatch(piece -> piece.getValue().version() >= page.getVersion());
  }

  private static boolean continues(HistoryPage page, Reached reached) {
    return page.getAfterVersion() <= reached.version();
  }

  private Reached at(long hash) {
    return requireNonNull(pieces.floorEntry(hash)).getValue();
  }

  /// Returns the time before which the pages seen so far hold every change of the shard.
  long completeAtMs() {
    return pieces.values().stream().mapToLong(Reached::completeAtMs).min().orElseThrow();
  }
}
