package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableInfo;
import io.ringhold.storage.sstable.TableWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Chooses compactions below level 0 that remove tombstones, expired values, and the keys that a
/// split has given to another shard.
///
/// A tombstone can go only in a merge with all older runs of its partition. That is costly for a
/// few of them, and scattered deletes put a few into every partition, so such merges are spaced
/// out.
final class DeadEntryPicker {
  private static final long COSTLY_EVERY_MS = Duration.ofMinutes(10).toMillis();

  /// Merging a key range to drop one table's dead entries is costly, and so done rarely, only if
  /// the range has over this many times both the table's bytes and its entries.
  private static final int COSTLY_RATIO = 8;

  /// A table with many tombstones may hold a deleted range, which slows scans, so its costly merge
  /// may come sooner. But steady scattered deletes put such tables into every partition, and would
  /// rewrite the shard over and over. So a shard earns one such merge in this time.
  private static final long MANY_TOMBSTONES_EVERY_MS = Duration.ofMinutes(1).toMillis();

  /// Up to this many earned merges accumulate, so that a few deleted ranges are merged at once.
  private static final int MANY_TOMBSTONES_BURST = 5;

  /// A table that is due, and the partition that a merge for it would rewrite.
  private record CostlyMerge(TableInfo table, Partition partition) {
    boolean hasManyTombstones() {
      return table.properties().tombstones() >= TableWriter.TOMBSTONE_RUN_MAX;
    }

    Compaction plan() {
      return Compaction.merge(partition.runs());
    }
  }

  private long nextCostlyAtMs;

  /// When the next merge for many tombstones is earned. It is in the past while some accumulate.
  private long nextForManyTombstonesAtMs = Long.MIN_VALUE;

  static boolean isDue(Table table, Predicate<Entry> kept, long nowMs) {
    long mergeAtMs = table.info().properties().mergeAtMs();
    return (mergeAtMs != Entry.NEVER && mergeAtMs <= nowMs) || !table.info().endsIn(kept);
  }

  Optional<Compaction> pick(
      List<Partition> partitions, Predicate<Entry> kept, long nowMs, BooleanSupplier isIdle) {
    var costly = new ArrayList<CostlyMerge>();
    for (var partition : partitions) {
      long bytes = partition.bytes();
      long entries = partition.entries();
      for (var run : partition.runs()) {
        for (var table : run.tables()) {
          if (!isDue(table, kept, nowMs)) {
            continue;
          }
          if (run.level() == partition.runs().getLast().level() || !table.info().endsIn(kept)) {
            return Optional.of(Compaction.rewrite(run.level(), List.of(table), List.of()));
          }
          if (!isCostly(table, bytes, entries)) {
            return Optional.of(Compaction.merge(partition.runs()));
          }
          costly.add(new CostlyMerge(table.info(), partition));
        }
      }
    }
    costly.sort(Comparator.comparingLong(one -> one.table().number()));
    return pickCostly(costly, nowMs, isIdle);
  }

  private Optional<Compaction> pickCostly(
      List<CostlyMerge> oldestFirst, long nowMs, BooleanSupplier isIdle) {
    var tombstoneHeavy = oldestFirst.stream().filter(CostlyMerge::hasManyTombstones).findFirst();
    if (tombstoneHeavy.isPresent() && (tryUseEarnedMerge(nowMs) || isIdle.getAsBoolean())) {
      return tombstoneHeavy.map(CostlyMerge::plan);
    }
    if (oldestFirst.isEmpty() || nowMs < nextCostlyAtMs) {
      return Optional.empty();
    }
    nextCostlyAtMs = nowMs + COSTLY_EVERY_MS;
    return Optional.of(oldestFirst.getFirst().plan());
  }

  private boolean tryUseEarnedMerge(long nowMs) {
    if (nowMs < nextForManyTombstonesAtMs) {
      return false;
    }
    long earliestMs = nowMs - (MANY_TOMBSTONES_BURST - 1) * MANY_TOMBSTONES_EVERY_MS;
    nextForManyTombstonesAtMs =
        Math.max(nextForManyTombstonesAtMs, earliestMs) + MANY_TOMBSTONES_EVERY_MS;
    return true;
  }

  /// Whether the key range with these totals is so much larger than its table `due` that a merge
  /// just for that table's dead entries can wait.
  private static boolean isCostly(Table due, long partitionBytes, long partitionEntries) {
    return COSTLY_RATIO * due.info().properties().entries() < partitionEntries
        && COSTLY_RATIO * due.info().bytes() < partitionBytes;
  }
}
