package io.ringhold.storage.manifest;

import io.ringhold.storage.sstable.TableInfo;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// The result of all manifest edits so far: the durable state, and the tables of each level.
public final class LiveTables {
  private static final Comparator<TableInfo> BY_NUMBER =
      Comparator.comparingLong(TableInfo::number);

  private final DurableState state;
  private final List<List<TableInfo>> levels;
  private final Comparator<TableInfo> keyOrder;

  private LiveTables(
      DurableState state, List<List<TableInfo>> levels, Comparator<TableInfo> keyOrder) {
    this.state = state;
    this.levels = levels;
    this.keyOrder = keyOrder;
  }

  public static LiveTables none() {
    return none(TableInfo.BY_FIRST_KEY);
  }

  /// @param keyOrder orders tables by their first keys. A test counts its calls
  static LiveTables none(Comparator<TableInfo> keyOrder) {
    return new LiveTables(
        DurableState.NONE, Collections.nCopies(Version.LEVELS, List.of()), keyOrder);
  }

  /// Returns the state after applying an edit, in a time that is linear in the number of tables.
  /// Throws an [IllegalStateException] if the edit removes an unknown table, adds a live one, or
  /// makes tables overlap below level 0.
  LiveTables with(VersionEdit edit) {
    var removed = new HashSet<Long>();
    for (long number : edit.removed()) {
      if (!removed.add(number)) {
        throw notLive(number);
      }
    }
    var added = new HashSet<Long>();
    for (var one : edit.added()) {
      if (!added.add(one.table().number())) {
        throw addedAgain(one.table().number());
      }
    }
    var kept = levels.stream().map(level -> kept(level, removed, added)).toList();
    if (!removed.isEmpty()) {
      throw notLive(removed.iterator().next());
    }
    var next =
        IntStream.range(0, Version.LEVELS)
            .mapToObj(level -> merged(level, kept.get(level), edit.added()))
            .toList();
    var nextState = edit.state();
    return new LiveTables(nextState == null ? state : nextState, next, keyOrder);
  }

  /// Returns the level's tables whose numbers are not in `removed`, and takes the others' numbers
  /// out of that set. Throws if a returned table's number is in `added`.
  private static List<TableInfo> kept(List<TableInfo> level, Set<Long> removed, Set<Long> added) {
    var kept = new ArrayList<TableInfo>(level.size());
    for (var table : level) {
      if (!removed.remove(table.number())) {
        if (added.contains(table.number())) {
          throw addedAgain(table.number());
        }
        kept.add(table);
      }
    }
    return kept;
  }

  private List<TableInfo> merged(int level, List<TableInfo> kept, List<VersionEdit.Added> added) {
    var tables = new ArrayList<>(kept);
    added.stream().filter(one -> one.level() == level).forEach(one -> tables.add(one.table()));
    if (tables.size() > kept.size()) {
      // The sort finds that the kept tables are in order, and only merges the added ones into them.
      tables.sort(level == 0 ? BY_NUMBER : keyOrder);
      if (level > 0) {
        checkDisjoint(level, tables);
      }
    }
    return Collections.unmodifiableList(tables);
  }

  private static void checkDisjoint(int level, List<TableInfo> sorted) {
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i - 1).overlaps(sorted.get(i))) {
        throw new IllegalStateException(
            "behind an edit table %d overlaps with table %d in level %d"
                .formatted(sorted.get(i - 1).number(), sorted.get(i).number(), level));
      }
    }
  }

  static IllegalStateException notLive(long number) {
    return new IllegalStateException("an edit removes table " + number + ", which is not live");
  }

  static IllegalStateException addedAgain(long number) {
    return new IllegalStateException("an edit adds table " + number + " again");
  }

  public DurableState state() {
    return state;
  }

  /// Returns the tables of a level, sorted by file number for level 0 and by key for the others.
  public List<TableInfo> level(int level) {
    return levels.get(level);
  }

  /// Returns the tables of all levels, each with its level, sorted by file number.
  public List<VersionEdit.Added> tables() {
    return IntStream.range(0, Version.LEVELS)
        .boxed()
        .flatMap(level -> level(level).stream().map(table -> new VersionEdit.Added(level, table)))
        .sorted(Comparator.comparing(VersionEdit.Added::table, BY_NUMBER))
        .toList();
  }

  VersionEdit asEdit() {
    return new VersionEdit(state, List.of(), tables());
  }
}
