package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.Span;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// The plan of one compaction: which tables to merge into the next level, or to rewrite in place.
///
/// @param level the level of the upper tables
/// @param target the level of the result: the level below, or the same
/// @param lower the tables of the level below that are merged with the upper ones
/// @param skipped lower tables that get no key and stay as they are; no new table may overlap one
/// @param dropsDead whether the purpose is to drop dead entries, so that a move is not enough
/// @param isCut whether the keys after the last lower table stay in their level, for a later step
public record Compaction(
    int level,
    int target,
    List<Table> upper,
    List<Table> lower,
    List<Table> skipped,
    boolean dropsDead,
    boolean isCut) {

  Compaction(int level, int target, List<Table> upper, List<Table> lower, boolean dropsDead) {
    this(level, target, upper, lower, List.of(), dropsDead, false);
  }

  /// Returns a compaction that writes less, so that a restart loses little and other shards get
  /// their turn.
  ///
  /// It skips lower tables that get no key. That matters where keys are appended. A flushed table
  /// has both user keys and the newest history, so its range covers all tables of older history.
  ///
  /// @param stepTables the number of upper tables to compact in one step
  /// @param skippedBytesMin smaller tables are merged anyway, so that they do not pile up
  /// @param stepBytes a compaction that would read more is made in parts
  public Compaction reduced(int stepTables, long skippedBytesMin, long stepBytes)
      throws IOException {
    if (onlyMoves() || level == target) {
      return this;
    }
    var whole = dropsDead ? this : ofBacklog(stepTables, skippedBytesMin);
    if (whole.onlyMoves() || whole.inputBytes() <= stepBytes) {
      return whole;
    }
    var two = oldest(2);
    // Tables of level 0 that overlap are sorted among themselves first. One by one, each would
    // rewrite the whole level below.
    return areDisjoint(two)
        ? of(List.of(upper.getLast()), 0).cutAfter(stepBytes / 2)
        : new Compaction(level, level, oldest(stepTables), List.of(), false);
  }

  /// Returns a compaction of the oldest `stepTables` tables of level 0. It takes all upper tables
  /// instead if that step would rewrite more bytes of the level below than it moves down.
  private Compaction ofBacklog(int stepTables, long skippedBytesMin) throws IOException {
    if (upper.size() > stepTables) {
      var step = of(oldest(stepTables), skippedBytesMin);
      if (bytes(step.lower) <= bytes(step.upper)) {
        return step;
      }
    }
    return of(upper, skippedBytesMin);
  }

  /// Returns this many of the oldest tables to move down, and all with the same highest sequence.
  /// If a tie were split, the output of one table could pass for newer than the other.
  private List<Table> oldest(int tables) {
    long newest = sequenceMax(upper.get(Math.max(0, upper.size() - tables)));
    return upper.stream().filter(table -> sequenceMax(table) <= newest).toList();
  }

  static long sequenceMax(Table table) {
    return table.info().properties().sequenceMax();
  }

  /// Returns this compaction, limited to the first tables of the target level that fit into
  /// `lowerBytes`, but at least one. Later keys stay in their level.
  private Compaction cutAfter(long lowerBytes) {
    int taken = 1;
    while (taken < lower.size() && bytes(lower.subList(0, taken + 1)) <= lowerBytes) {
      taken++;
    }
    return taken >= lower.size()
        ? this
        : new Compaction(level, target, upper, lower.subList(0, taken), skipped, false, true);
  }

  /// Returns the output level of a key: the target, or the source if a later step handles the key.
  int levelOf(byte[] key) {
    return isCut && Arrays.compareUnsigned(key, lower.getLast().info().lastKey()) > 0
        ? level
        : target;
  }

  /// Returns the keys, in ascending order, that no output table may span.
  List<byte[]> borders() {
    var ofSkipped = skipped.stream().map(table -> table.info().firstKey());
    return isCut
        ? Stream.concat(
                ofSkipped.filter(key -> levelOf(key) == target),
                Stream.of(lower.getLast().info().lastKey()))
            .toList()
        : ofSkipped.toList();
  }

  /// Divides the compaction into ascending key ranges, at most one per thread. Each range leaves a
  /// last table that is not full, so a range is given at least two tables of the target level.
  List<Span> slices(int threads) {
    int count = Math.clamp(lower.size() / 2, 1, threads);
    var slices = new ArrayList<Span>();
    byte[] from = new byte[0];
    for (int i = 1; i < count; i++) {
      byte[] to = lower.get(i * lower.size() / count).info().firstKey();
      slices.add(new Span(from, to, Span.Way.ASCENDING));
      from = to;
    }
    slices.add(new Span(from, null, Span.Way.ASCENDING));
    return slices;
  }

  private Compaction of(List<Table> taken, long skippedBytesMin) throws IOException {
    var merged = new ArrayList<Table>();
    var untouched = new ArrayList<Table>();
    for (var table : lower) {
      boolean isMerged = table.info().bytes() < skippedBytesMin || haveKeyIn(taken, table.info());
      (isMerged ? merged : untouched).add(table);
    }
    return new Compaction(level, target, taken, merged, untouched, false, false);
  }

  static boolean haveKeyIn(List<Table> tables, TableInfo range) throws IOException {
    for (var table : tables) {
      if (table.info().overlaps(range)) {
        var keys = table.cursorPastCache(new Span(range.firstKey(), null, Span.Way.ASCENDING));
        if (keys.next() && keys.compareKey(range.lastKey()) <= 0) {
          return true;
        }
      }
    }
    return false;
  }

  private static long bytes(List<Table> tables) {
    return tables.stream().mapToLong(table -> table.info().bytes()).sum();
  }

  public long inputBytes() {
    return bytes(upper) + bytes(lower);
  }

  public Stream<Table> inputs() {
    return Stream.concat(upper.stream(), lower.stream());
  }

  /// Returns the input tables of the level below, or those of the source level if there are none.
  public List<Table> base() {
    return lower.isEmpty() ? upper : lower;
  }

  /// Whether this is a trivial move, in which the tables change their level without a rewrite.
  public boolean onlyMoves() {
    return !dropsDead && lower.isEmpty() && skipped.isEmpty() && areDisjoint(upper);
  }

  private static boolean areDisjoint(List<Table> tables) {
    for (int i = 0; i < tables.size(); i++) {
      for (var other : tables.subList(i + 1, tables.size())) {
        if (tables.get(i).info().overlaps(other.info())) {
          return false;
        }
      }
    }
    return true;
  }
}
