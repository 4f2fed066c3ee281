package io.ringhold.verify.check;

import io.ringhold.client.Receipt;
import io.ringhold.verify.history.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reconstructs from a history which write took each version of a shard. Versions begin at 1 and
/// each written key takes the next; refusals, reads and expiries take none. Transactions take some
/// too, so a history recorded beside them is checked by [HistoryCheck#amongOthers].
final class ShardVersions {
  /// A run of versions that no write is known to have taken.
  ///
  /// @param next the write that took the next version; null for the gap after the last known one
  record Gap(long first, long last, @Nullable VersionedWrite next) {
    long size() {
      return last - first + 1;
    }
  }

  private final int shard;
  private final List<VersionedWrite> changes;
  private final NavigableMap<Long, Gap> gaps = new TreeMap<>();
  private final RunningMaximum<VersionedWrite> answered =
      new RunningMaximum<>(VersionedWrite::last);
  private final RunningMaximum<VersionedWrite> lowestBegun =
      new RunningMaximum<>(change -> -change.first());
  private final RunningMaximum<VersionedWrite> byIndex = new RunningMaximum<>(VersionedWrite::last);

  private ShardVersions(int shard, List<VersionedWrite> changes) {
    this.shard = shard;
    this.changes =
        changes.stream().sorted(Comparator.comparingLong(VersionedWrite::first)).toList();
    long next = 1;
    for (VersionedWrite change : this.changes) {
      note(change);
      if (change.first() > next) {
        gaps.put(next, new Gap(next, change.first() - 1, change));
      }
      next = Math.max(next, change.last() + 1);
    }
    gaps.put(next, new Gap(next, Long.MAX_VALUE - 1, null));
  }

  /// Groups the writes of known version by shard, and returns the groups by shard number.
  static Map<Integer, ShardVersions> of(
      Collection<VersionedWrite> changes, Map<String, KeyHistory> keys) {
    Map<Integer, List<VersionedWrite>> known = new HashMap<>();
    keys.values().forEach(key -> known.computeIfAbsent(key.shard(), _ -> new ArrayList<>()));
    changes.stream()
        .filter(VersionedWrite::isKnown)
        .forEach(change ->
            known.computeIfAbsent(change.shard(keys), _ -> new ArrayList<>()).add(change));
    known.remove(KeyHistory.NOBODY);
    Map<Integer, ShardVersions> logs = new HashMap<>();
    known.forEach((shard, its) -> logs.put(shard, new ShardVersions(shard, its)));
    return logs;
  }

  private void note(VersionedWrite change) {
    Operation source = change.source();
    lowestBegun.mark(-source.startNanos(), change);
    if (change.receipt() != null) {
      answered.mark(source.endNanos(), change);
      byIndex.mark(change.receipt().index(), change);
    }
  }

  int shard() {
    return shard;
  }

  /// Returns the shard's writes whose versions are known, in the order of those versions.
  List<VersionedWrite> changes() {
    return changes;
  }

  Collection<Gap> gaps() {
    return gaps.values();
  }

  /// Returns the highest version below the newest known write that no known write took, or 0.
  long lastMissing() {
    var last = gaps.lowerEntry(gaps.lastKey());
    return last == null ? 0 : last.getValue().last();
  }

  /// Whether some version strictly between `above` and `below` belongs to no known write.
  boolean hasGap(long above, long below) {
    var gap = gaps.lowerEntry(below);
    return above + 1 < below && gap != null && gap.getValue().last() > above;
  }

  /// Returns the highest version that a known write took up to the receipt's log index, or 0.
  long versionAt(Receipt receipt) {
    VersionedWrite newest = byIndex.before(receipt.index() + 1);
    return newest == null ? 0 : newest.last();
  }

  /// Returns the shard's highest version whose write was acknowledged before a time, or 0.
  long answeredBefore(long nanos) {
    VersionedWrite newest = answered.before(nanos);
    return newest == null ? 0 : newest.last();
  }

  /// Returns the lowest version whose write began after a time, or [Long#MAX_VALUE] if none did.
  long begunAfter(long nanos) {
    VersionedWrite lowest = lowestBegun.before(-nanos);
    return lowest == null ? Long.MAX_VALUE : lowest.first();
  }
}
