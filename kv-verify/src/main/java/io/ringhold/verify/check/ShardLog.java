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

/// One shard's versions, and who took them. They begin with 1, each key that is written takes the
/// next one, and nothing else does: no refusal, no read, no value that expires. Transactions do
/// take others, so a history beside them is judged by [Judgement#amongOthers].
final class ShardLog {
  /// Versions that nobody is known to have taken.
  ///
  /// @param next who took the one behind them; null for all that are still to come
  record Gap(long first, long last, @Nullable Change next) {
    long size() {
      return last - first + 1;
    }
  }

  private final int shard;
  private final List<Change> changes;
  private final NavigableMap<Long, Gap> gaps = new TreeMap<>();
  private final RunningMaximum<Change> answered = new RunningMaximum<>(Change::last);
  private final RunningMaximum<Change> lowestBegun =
      new RunningMaximum<>(change -> -change.first());
  private final RunningMaximum<Change> byIndex = new RunningMaximum<>(Change::last);

  /// @param changes whose versions are known
  private ShardLog(int shard, List<Change> changes) {
    this.shard = shard;
    this.changes = changes.stream().sorted(Comparator.comparingLong(Change::first)).toList();
    long next = 1;
    for (Change change : this.changes) {
      note(change);
      if (change.first() > next) {
        gaps.put(next, new Gap(next, change.first() - 1, change));
      }
      next = Math.max(next, change.last() + 1);
    }
    gaps.put(next, new Gap(next, Long.MAX_VALUE - 1, null));
  }

  /// Those of all shards that have answered.
  static Map<Integer, ShardLog> of(Collection<Change> changes, Map<String, Key> keys) {
    Map<Integer, List<Change>> known = new HashMap<>();
    keys.values().forEach(key -> known.computeIfAbsent(key.shard(), _ -> new ArrayList<>()));
    changes.stream()
        .filter(Change::isKnown)
        .forEach(change ->
            known.computeIfAbsent(change.shard(keys), _ -> new ArrayList<>()).add(change));
    known.remove(Key.NOBODY);
    Map<Integer, ShardLog> logs = new HashMap<>();
    known.forEach((shard, its) -> logs.put(shard, new ShardLog(shard, its)));
    return logs;
  }

  private void note(Change change) {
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

  /// In the order of their versions.
  List<Change> changes() {
    return changes;
  }

  Collection<Gap> gaps() {
    return gaps.values();
  }

  /// The newest version that is missing although later ones are not.
  long lastMissing() {
    var last = gaps.lowerEntry(gaps.lastKey());
    return last == null ? 0 : last.getValue().last();
  }

  /// Whether nobody is known to have taken some version between these two.
  boolean hasGap(long above, long below) {
    var gap = gaps.lowerEntry(below);
    return above + 1 < below && gap != null && gap.getValue().last() > above;
  }

  /// The newest version that was written at or before a position in the log.
  long versionAt(Receipt receipt) {
    Change newest = byIndex.before(receipt.index() + 1);
    return newest == null ? 0 : newest.last();
  }

  /// The newest version that was answered before a moment: every state since then has it.
  long answeredBefore(long nanos) {
    Change newest = answered.before(nanos);
    return newest == null ? 0 : newest.last();
  }

  /// The lowest version whose write began after a moment: no state until then has it.
  long begunAfter(long nanos) {
    Change lowest = lowestBegun.before(-nanos);
    return lowest == null ? Long.MAX_VALUE : lowest.first();
  }
}
