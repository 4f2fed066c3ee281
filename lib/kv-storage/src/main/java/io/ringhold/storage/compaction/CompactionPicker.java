package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the next compaction of a shard, which is size-tiered within each [Partition] (ADR 51).
///
/// Level 0 is merged into one new run in each partition, without rewriting older data. Runs are
/// merged when a partition has no free level left, or when old versions take too much space. The
/// picker reads no table, and its time is linear in their number. One thread at a time may use it.
public final class CompactionPicker {
  /// Merges to free space are due if tables below level 0 exceed this multiple of their live data.
  private static final double SPACE_AMPLIFICATION_MAX = 1.4;

  /// After a level 0 compaction, those that free space go before the next one until they have read
  /// this multiple of its input. That keeps up with writes, yet no large delete stalls level 0.
  private static final int SPACE_CREDIT_PER_BYTE = 3;

  /// A large shard is compacted in about this many key ranges. More would give tiny tables.
  private static final int PARTITIONS = 128;

  /// A partition (a separately compacted key range) over this many times the usual size is split.
  private static final int OVERSIZE = 4;

  /// A small shard merges level 0 with all deeper tables only if those are at most this many times
  /// its size, or at most two full tables, or if level 0 is due because of its dead entries.
  private static final int WHOLE_MERGE_RATIO = 16;

  private final int levelZeroTablesMax;
  private final long partitionBytesMin;
  private final long tableBytesMax;
  private final long smallTableBytes;
  private final DeadEntryPicker deadEntries = new DeadEntryPicker();
  private long spaceCreditBytes;

  /// The highest write sequence in the last merge of small adjacent key ranges. The next such merge
  /// must include a newer write, so that the same data is not merged for ever.
  private long smallMergedSequence;

  /// @param levelZeroTablesMax level 0 is merged when it has so many tables
  /// @param partitionBytesMin a shard up to this size is usually merged as a whole
  /// @param tableBytesMax the size of a full table
  public CompactionPicker(int levelZeroTablesMax, long partitionBytesMin, long tableBytesMax) {
    this.levelZeroTablesMax = levelZeroTablesMax;
    this.partitionBytesMin = partitionBytesMin;
    this.tableBytesMax = tableBytesMax;
    smallTableBytes = Math.max(1, tableBytesMax / 4);
  }

  /// Returns the usual limit of level 0 tables per compaction, so that a restart loses little work.
  public int levelZeroStepTables() {
    return 2 * levelZeroTablesMax;
  }

  /// Returns the most urgent compaction, or null if none is due.
  ///
  /// @param kept accepts the keys that may still be read
  /// @param roomBytes the disk space for the result. With little, smaller key ranges are compacted
  /// @param isIdle returns whether the shard is idle. A call may start a timer, so the picker calls
  ///   it only when the choice of a merge depends on the answer
  public @Nullable Compaction pick(
      Version version, Predicate<Entry> kept, long nowMs, long roomBytes, BooleanSupplier isIdle) {
    var partitions = Partition.allOf(version);
    var levelZero = version.level(0);
    boolean hasDead =
        levelZero.stream().anyMatch(table -> DeadEntryPicker.isDue(table, kept, nowMs));
    boolean isLevelZeroDue = hasDead || levelZero.size() >= levelZeroTablesMax;
    // A partition that cannot be split any further may still have this size in each level.
    long fittingBytes = Math.max(2 * tableBytesMax, roomBytes / (Version.LEVELS - 1));
    long partitionBytes =
        Math.min(Math.max(partitionBytesMin, bytes(partitions) / PARTITIONS), fittingBytes);
    return moveDown(partitions)
        .or(() ->
            isLevelZeroDue && spaceCreditBytes <= 0
                ? Optional.empty()
                : freeSpace(partitions, partitionBytes))
        .or(() ->
            isLevelZeroDue
                ? Optional.of(ofLevelZero(version, partitions, partitionBytes, hasDead))
                : Optional.empty())
        .or(() -> deadEntries.pick(partitions, kept, nowMs, isIdle))
        .or(() -> mergeSmallNeighbours(partitions, partitionBytes))
        .orElse(null);
  }

  /// Plans to move runs of one level down into empty levels, leaving the upper levels for new runs.
  private static Optional<Compaction> moveDown(List<Partition> partitions) {
    var runs = partitions.stream().flatMap(Partition::runAboveFreeLevel).toList();
    return runs.stream()
        .map(Partition.Run::level)
        .max(Integer::compare)
        .map(level ->
            Compaction.move(
                level,
                runs.stream()
                    .filter(run -> run.level() == level)
                    .flatMap(run -> run.tables().stream())
                    .toList()));
  }

  /// Plans to split an oversized partition (key range) or else, if the shard has too much obsolete
  /// data, to merge the one with the largest share of it. The rest wait, to free more later.
  private Optional<Compaction> freeSpace(List<Partition> partitions, long partitionBytes) {
    long liveBytes = partitions.stream().mapToLong(Partition::liveBytesEstimate).sum();
    var picked =
        partitions.stream()
            .flatMap(partition -> split(partition, partitionBytes).stream())
            .findFirst();
    if (picked.isEmpty() && bytes(partitions) > SPACE_AMPLIFICATION_MAX * liveBytes) {
      picked =
          partitions.stream()
              .min(
                  Comparator.comparingDouble(one -> (double) one.liveBytesEstimate() / one.bytes()))
              .map(partition -> Compaction.merge(partition.runs()));
    }
    spaceCreditBytes -= picked.map(Compaction::inputBytes).orElse(0L);
    return picked;
  }

  /// Plans the rewrite of one table that crosses the first key at which an oversized partition is
  /// to be split. It is needed because older releases leave a whole shard as one partition.
  private static Optional<Compaction> split(Partition partition, long partitionBytes) {
    if (partition.bytes() <= OVERSIZE * partitionBytes) {
      return Optional.empty();
    }
    var borders = partition.borders(partitionBytes);
    return borders.isEmpty()
        ? Optional.empty()
        : partition.runs().stream()
            .flatMap(run ->
                run.tables().stream()
                    .filter(table -> crosses(table.info(), borders.getFirst()))
                    .map(table -> Compaction.rewrite(run.level(), List.of(table), borders)))
            .findFirst();
  }

  private static boolean crosses(TableInfo table, Border border) {
    return table.covers(border.key()) && !Arrays.equals(table.firstKey(), border.key());
  }

  /// Plans to compact the oldest tables of level 0. They only move if they overlap nothing and not
  /// `hasDead` (level 0 is due because of dead entries). A small shard is merged whole. Otherwise,
  /// if a partition (key range) has no free level, the plan makes room there instead.
  private Compaction ofLevelZero(
      Version version, List<Partition> partitions, long partitionBytes, boolean hasDead) {
    var movable = oldest(version.level(0), Long.MAX_VALUE);
    if (!hasDead && overlapNothing(movable, version)) {
      return Compaction.move(0, movable);
    }
    var oldest = oldest(version.level(0), 2 * partitionBytes);
    var newest = new Partition.Run(0, oldest, Compaction.bytes(oldest));
    long affordableBytes =
        hasDead ? Long.MAX_VALUE : Math.max(2 * tableBytesMax, WHOLE_MERGE_RATIO * newest.bytes());
    if (bytes(partitions)
        <= Math.min(affordableBytes, Math.min(partitionBytesMin, partitionBytes))) {
      // Reads are fastest with one run, and a small shard can afford that.
      return Compaction.merge(Stream.concat(Stream.of(newest), runs(partitions)).toList());
    }
    for (var partition : partitions) {
      if (partition.isFull()) {
        var merge = Compaction.merge(partition.runs().subList(0, partition.runsWorthMerging()));
        return merge.inputBytes() <= OVERSIZE * partitionBytes
            ? merge
            : split(partition, partitionBytes).orElse(merge);
      }
    }
    spaceCreditBytes = SPACE_CREDIT_PER_BYTE * Compaction.bytes(oldest);
    return Compaction.rewrite(0, oldest, bordersBetween(partitions, partitionBytes));
  }

  /// Returns the oldest tables of level 0 that fit into one compaction, at least one. Tables with
  /// the same highest sequence go together, or one that stays could be older than one that moves.
  private List<Table> oldest(List<Table> newestFirst, long stepBytes) {
    int first = Math.max(0, newestFirst.size() - levelZeroStepTables());
    while (first < newestFirst.size() - 1
        && Compaction.bytes(newestFirst.subList(first, newestFirst.size())) > stepBytes) {
      first++;
    }
    long newest = Compaction.sequenceMaxOf(newestFirst.get(first));
    return newestFirst.stream().filter(table -> Compaction.sequenceMaxOf(table) <= newest).toList();
  }

  /// Whether these tables of level 0 overlap neither each other nor a table of a deeper level.
  private static boolean overlapNothing(List<Table> tables, Version version) {
    var sorted = tables.stream().map(Table::info).sorted(TableInfo.BY_FIRST_KEY).toList();
    for (int i = 0; i < sorted.size(); i++) {
      if ((i > 0 && sorted.get(i - 1).overlaps(sorted.get(i)))
          || version.deepestFreeLevel(0, sorted.get(i)) < Version.LEVELS - 1) {
        return false;
      }
    }
    return true;
  }

  /// Returns the first key of each partition (key range), where a level 0 compaction begins a new
  /// table. A table that went on would join two partitions, so only a small one may, and only if
  /// the joined partition stays within `partitionBytes`.
  private List<Border> bordersBetween(List<Partition> partitions, long partitionBytes) {
    var borders = new ArrayList<Border>();
    long joinedBytes = 0;
    for (var partition : partitions) {
      boolean fits = joinedBytes + partition.bytes() <= partitionBytes;
      borders.add(new Border(partition.firstKey(), fits ? smallTableBytes : 0));
      joinedBytes = partition.bytes() + (fits ? joinedBytes : 0);
    }
    return borders;
  }

  /// Plans a merge of adjacent small partitions, or ascending keys would pile up in tiny tables.
  /// They must hold a write newer than any in the previous such merge, because data that compresses
  /// very well comes out as small tables again, and would be merged for ever.
  private Optional<Compaction> mergeSmallNeighbours(
      List<Partition> partitions, long partitionBytes) {
    var merges = new ArrayList<Compaction>();
    for (int from = 0, to; from < partitions.size(); from = Math.max(from + 1, to)) {
      long bytes = 0;
      for (to = from; to < partitions.size() && bytes < partitionBytes; to++) {
        if (partitions.get(to).bytes() >= smallTableBytes) {
          break;
        }
        bytes += partitions.get(to).bytes();
      }
      if (to - from > 1) {
        merges.add(Compaction.merge(runs(partitions.subList(from, to)).toList()));
      }
    }
    var picked =
        merges.stream()
            .filter(merge -> merge.sequenceMax() > smallMergedSequence)
            .min(Comparator.comparingLong(Compaction::sequenceMax));
    picked.ifPresent(merge -> smallMergedSequence = merge.sequenceMax());
    return picked;
  }

  private static Stream<Partition.Run> runs(List<Partition> partitions) {
    return partitions.stream().flatMap(partition -> partition.runs().stream());
  }

  private static long bytes(List<Partition> partitions) {
    return partitions.stream().mapToLong(Partition::bytes).sum();
  }
}
