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
/// @param lower the tables of the level below that overlap them; none when they stay
/// @param skipped tables of the level below that lie between the keys of the upper ones. They
///   remain as they are, so no table of the result may reach across one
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

  /// The same compaction with less to write. One that is done for dead entries stays as it is.
  ///
  /// It skips lower tables that get no key. That matters where keys are appended, as in a shard's
  /// history: each flushed table reaches across all that were appended before.
  ///
  /// It also takes a backlog in level 0 in steps, oldest first. A restart loses the work of the
  /// running step, so one long merge may never end. But it takes all at once if each step would
  /// write more old bytes than new ones.
  ///
  /// @param stepTables upper tables in one step
  /// @param skippedBytesMin smaller tables are merged anyway, so that they do not pile up
  public Compaction reduced(int stepTables, long skippedBytesMin) throws IOException {
    if (forgets || onlyMoves()) {
      return this;
    }
    if (upper.size() > stepTables) {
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
