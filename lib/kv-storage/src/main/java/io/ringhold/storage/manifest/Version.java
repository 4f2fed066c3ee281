package io.ringhold.storage.manifest;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.Keys;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.sstable.SortedRun;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableGoneException;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// An immutable set of live tables. Whoever holds it can read all of them, whatever is compacted
/// meanwhile.
///
/// Level 0 holds flushed tables, newest first; their keys may overlap. In a deeper level no two
/// tables share a key, and everything in it is older than what shallower levels have of the same
/// key.
public final class Version {
  public static final int LEVELS = 7;

  private static final Comparator<Table> NEWEST_FIRST =
      Comparator.comparingLong((Table table) -> table.info().properties().sequenceMax()).reversed();
  private static final Comparator<Table> BY_KEY =
      Comparator.comparing(Table::info, TableInfo.BY_FIRST_KEY);

  private final Table[][] levels;

  /// The levels from 1 on that have tables, each indexed by its tables' first keys for lookups.
  private final SortedRun[] runs;

  private final AtomicInteger holders = new AtomicInteger(1);

  private Version(Table[][] levels) {
    this.levels = levels;
    runs =
        Stream.of(levels)
            .skip(1)
            .filter(level -> level.length > 0)
            .map(level -> new SortedRun(List.of(level)))
            .toArray(SortedRun[]::new);
  }

  /// Creates a version of these tables, with one reference that the caller must release.
  ///
  /// @param levels the tables of each level in any order; those below level 0 must not overlap. If
  ///   those are in key order, this takes linear time
  public static Version of(List<List<Table>> levels) {
    var sorted = new Table[LEVELS][];
    for (int level = 0; level < LEVELS; level++) {
      sorted[level] = levels.get(level).toArray(Table[]::new);
      Arrays.sort(sorted[level], level == 0 ? NEWEST_FIRST : BY_KEY);
    }
    Stream.of(sorted).flatMap(Stream::of).forEach(Table::retain);
    return new Version(sorted);
  }

  public List<Table> level(int level) {
    return List.of(levels[level]);
  }

  public Stream<Table> tables() {
    return Stream.of(levels).flatMap(Stream::of);
  }

  public long bytes(int level) {
    return Stream.of(levels[level]).mapToLong(table -> table.info().bytes()).sum();
  }

  /// Takes a reference to this version. Returns false if its last reference was already released.
  public boolean tryRetain() {
    int now = holders.get();
    while (now > 0) {
      int seen = holders.compareAndExchange(now, now + 1);
      if (seen == now) {
        return true;
      }
      now = seen;
    }
    return false;
  }

  public void release() {
    if (holders.decrementAndGet() == 0) {
      tables().forEach(Table::release);
    }
  }

  /// Looks for the newest version of a key, deletes included.
  ///
  /// @return whether there is one, which `found` then points at
  /// @throws TableGoneException if the version was not retained, and a table was released meanwhile
  public boolean get(byte[] key, Entry found) throws IOException {
    long hash = Keys.hash(key, 0, key.length);
    for (var table : levels[0]) {
      if (table.get(key, hash, found)) {
        return true;
      }
    }
    for (var run : runs) {
      if (run.tableOf(key).get(key, hash, found)) {
        return true;
      }
    }
    return false;
  }

  /// Whether any level from `from` (inclusive) to `to` (exclusive) has a put or delete of the key.
  public boolean holds(int from, int to, byte[] key) throws IOException {
    long hash = Keys.hash(key, 0, key.length);
    var found = new Entry();
    for (int level = from; level < to; level++) {
      var tables = levels[level];
      int first = level == 0 ? 0 : firstNotEndingBefore(tables, key);
      int end = level == 0 ? tables.length : Math.min(first + 1, tables.length);
      for (int at = first; at < end; at++) {
        if (tables[at].get(key, hash, found)) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns the tables of all levels that overlap the key range.
  public List<Table> tables(Span span) {
    var tables = new ArrayList<Table>();
    if (!span.isEmpty()) {
      Stream.of(levels[0]).filter(table -> touches(table, span)).forEach(tables::add);
      Stream.of(levels).skip(1).forEach(level -> tables.addAll(touched(level, span)));
    }
    return tables;
  }

  /// Adds cursors over the key range to `cursors`: one per table of level 0, one per deeper level.
  public void addCursors(Span span, LevelCursor.Opener opener, List<EntryCursor> cursors)
      throws IOException {
    for (var table : levels[0]) {
      if (touches(table, span)) {
        cursors.add(opener.open(table, span));
      }
    }
    for (int level = 1; level < LEVELS; level++) {
      var tables = touched(levels[level], span);
      if (!tables.isEmpty()) {
        cursors.add(new LevelCursor(tables, span, opener));
      }
    }
  }

  /// Whether a level deeper than `level` could hold the key.
  public boolean mayHoldBelow(int level, byte[] key) {
    for (int deeper = level + 1; deeper < LEVELS; deeper++) {
      var tables = levels[deeper];
      int at = firstNotEndingBefore(tables, key);
      if (at < tables.length && tables[at].info().covers(key)) {
        return true;
      }
    }
    return false;
  }

  /// Returns the deepest level to which a table can move down from `level` without entering or
  /// passing a level with a table that it overlaps. That may be `level` itself.
  public int deepestFreeLevel(int level, TableInfo table) {
    for (int deeper = level + 1; deeper < LEVELS; deeper++) {
      var tables = levels[deeper];
      int at = firstNotEndingBefore(tables, table.firstKey());
      if (at < tables.length && tables[at].info().overlaps(table)) {
        return deeper - 1;
      }
    }
    return LEVELS - 1;
  }

  /// Returns the tables of a sorted, disjoint level that overlap `span`, which must not be empty.
  private static List<Table> touched(Table[] level, Span span) {
    int from = firstNotEndingBefore(level, span.from());
    byte[] to = span.to();
    int end = to == null ? level.length : firstNotEndingBefore(level, to);
    if (end < level.length && !span.endsBefore(level[end].info().firstKey())) {
      end++;
    }
    return Arrays.asList(level).subList(from, end);
  }

  private static boolean touches(Table table, Span span) {
    return span.touches(table.info().firstKey(), table.info().lastKey());
  }

  private static int firstNotEndingBefore(Table[] level, byte[] key) {
    int low = 0;
    int high = level.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(level[middle].info().lastKey(), key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
