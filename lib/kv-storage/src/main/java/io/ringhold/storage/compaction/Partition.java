package io.ringhold.storage.compaction;

import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableInfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A key range whose tables below level 0 overlap each other, but no table outside of it. So it can
/// be compacted alone. Partitions are not stored: they follow from the key ranges of the tables.
///
/// @param runs the partition's tables in each level that has any, newest first
record Partition(List<Run> runs) {
  /// The tables of one level, in the order of their keys.
  record Run(int level, List<Table> tables, long bytes) {
    long entries() {
      return tables.stream().mapToLong(table -> table.info().properties().entries()).sum();
    }
  }

  private record Placed(int level, Table table) {}

  static List<Partition> allOf(Version version) {
    var placed = new ArrayList<Placed>();
    for (int level = 1; level < Version.LEVELS; level++) {
      for (var table : version.level(level)) {
        placed.add(new Placed(level, table));
      }
    }
    // Each level is sorted already, so this sort only merges them and takes linear time.
    placed.sort(Comparator.comparing(one -> one.table().info(), TableInfo.BY_FIRST_KEY));
    var partitions = new ArrayList<Partition>();
    for (int from = 0, to; from < placed.size(); from = to) {
      to = endOfOverlap(placed, from);
      partitions.add(of(placed.subList(from, to)));
    }
    return partitions;
  }

  /// Returns the exclusive end index of the chain of overlapping tables that begins at `from`.
  private static int endOfOverlap(List<Placed> placed, int from) {
    byte[] lastKey = placed.get(from).table().info().lastKey();
    int end = from + 1;
    for (; end < placed.size(); end++) {
      var next = placed.get(end).table().info();
      if (Arrays.compareUnsigned(next.firstKey(), lastKey) > 0) {
        break;
      }
      lastKey = Arrays.compareUnsigned(next.lastKey(), lastKey) > 0 ? next.lastKey() : lastKey;
    }
    return end;
  }

  private static Partition of(List<Placed> placed) {
    var runs = new ArrayList<Run>();
    for (int level = 1; level < Version.LEVELS; level++) {
      var tables = new ArrayList<Table>();
      for (var one : placed) {
        if (one.level() == level) {
          tables.add(one.table());
        }
      }
      if (!tables.isEmpty()) {
        runs.add(new Run(level, tables, Compaction.bytes(tables)));
      }
    }
    return new Partition(runs);
  }

  Stream<Table> tables() {
    return runs.stream().flatMap(run -> run.tables().stream());
  }

  byte[] firstKey() {
    return runs.stream()
        .map(run -> run.tables().getFirst().info().firstKey())
        .min(Arrays::compareUnsigned)
        .orElseThrow();
  }

  long bytes() {
    return runs.stream().mapToLong(Run::bytes).sum();
  }

  long entries() {
    return runs.stream().mapToLong(Run::entries).sum();
  }

  /// Whether level 1 is occupied, so that the partition has no level free for a run from level 0.
  boolean isFull() {
    return runs.getFirst().level() == 1;
  }

  /// Returns the deepest run that has a free level directly below it, if there is one.
  Stream<Run> runAboveFreeLevel() {
    int level = Version.LEVELS - 1;
    for (var run : runs.reversed()) {
      if (run.level() != level--) {
        return Stream.of(run);
      }
    }
    return Stream.empty();
  }

  /// Returns a low estimate of the bytes that a merge of all runs would leave. It assumes that each
  /// newer value replaces one in the oldest run, and that each tombstone deletes one there.
  long liveBytesEstimate() {
    var oldest = runs.getLast();
    long tombstones =
        runs.subList(0, runs.size() - 1).stream()
            .flatMap(run -> run.tables().stream())
            .mapToLong(table -> table.info().properties().tombstones())
            .sum();
    return (long) (oldest.bytes() * Math.max(0, 1 - (double) tombstones / oldest.entries()));
  }

  /// Returns how many of the newest runs to merge, to free levels for the fewest written bytes.
  ///
  /// It minimizes the merged bytes divided by a power of the number of freed levels, as each
  /// further level postpones the next large merge by more than the one before. The exponent varies
  /// by partition, or evenly spread writes would make all large merges due at once.
  int runsWorthMerging() {
    long random = runs.getLast().tables().getFirst().info().number() * 0x9e3779b97f4a7c15L;
    double power = 1.5 + (random >>> 56) / 256.0;
    int best = 2;
    double bestCost = Double.MAX_VALUE;
    long bytes = runs.getFirst().bytes();
    for (int count = 2; count <= runs.size(); count++) {
      bytes += runs.get(count - 1).bytes();
      double cost = bytes / Math.pow(count - 1, power);
      if (cost <= bestCost) {
        best = count;
        bestCost = cost;
      }
    }
    return best;
  }

  /// Returns the borders that divide the partition's largest run into parts of about `partBytes`.
  List<Border> borders(long partBytes) {
    var largest = runs.stream().max(Comparator.comparingLong(Run::bytes)).orElseThrow();
    var borders = new ArrayList<Border>();
    long bytes = 0;
    for (var table : largest.tables()) {
      if (bytes > 0 && bytes + table.info().bytes() > partBytes) {
        borders.add(Border.strict(table.info().firstKey()));
        bytes = 0;
      }
      bytes += table.info().bytes();
    }
    return borders;
  }
}
