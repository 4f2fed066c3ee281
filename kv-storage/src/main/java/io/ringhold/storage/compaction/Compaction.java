package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.Span;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Tables of one level to merge into the next, or to write anew where they are.
///
/// @param level where the upper tables are
/// @param target where the result goes: the level below, or the same
/// @param lower the tables of the level below that are merged with them
/// @param skipped tables of the level below that get no key and stay as they are; no new table may
///   overlap one
/// @param forgets it is done for the dead entries that it can drop
public record Compaction(
    int level,
    int target,
    List<Table> upper,
    List<Table> lower,
    List<Table> skipped,
    boolean forgets) {

  Compaction(int level, int target, List<Table> upper, List<Table> lower, boolean forgets) {
    this(level, target, upper, lower, List.of(), forgets);
  }

  /// Returns a compaction that writes less. One that forgets or only moves is returned unchanged.
  ///
  /// It skips lower tables that get no key. That matters where keys are appended. A flushed table
  /// has both user keys and the newest history, so its range covers all tables of older history.
  ///
  /// It merges a backlog in level 0 in steps, oldest tables first, so that a restart loses only one
  /// step. If a step would rewrite more bytes than it takes from level 0, it merges all at once.
  ///
  /// @param stepTables upper tables in one step
  /// @param skippedBytesMin smaller tables are merged anyway, so that they do not pile up
  public Compaction reduced(int stepTables, long skippedBytesMin) throws IOException {
    if (forgets || onlyMoves()) {
      return this;
    }
    if (upper.size() > stepTables) {
      // Level 0 is sorted newest first.
      var step = of(upper.subList(upper.size() - stepTables, upper.size()), skippedBytesMin);
      if (bytes(step.lower) <= bytes(step.upper)) {
        return step;
      }
    }
    return of(upper, skippedBytesMin);
  }

  private Compaction of(List<Table> taken, long skippedBytesMin) throws IOException {
    var merged = new ArrayList<Table>();
    var untouched = new ArrayList<Table>();
    for (var table : lower) {
      boolean isMerged = table.info().bytes() < skippedBytesMin || haveKeyIn(taken, table.info());
      (isMerged ? merged : untouched).add(table);
    }
    return new Compaction(level, target, taken, merged, untouched, false);
  }

  private static boolean haveKeyIn(List<Table> tables, TableInfo range) throws IOException {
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

  /// Where most of the result comes from.
  public List<Table> base() {
    return lower.isEmpty() ? upper : lower;
  }

  /// Whether the tables can change their level as they are.
  public boolean onlyMoves() {
    return !forgets && lower.isEmpty() && skipped.isEmpty() && areDisjoint(upper);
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
