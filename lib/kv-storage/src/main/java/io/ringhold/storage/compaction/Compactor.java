package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.MergingCursor;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.manifest.LevelCursor;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.manifest.VersionEdit;
import io.ringhold.storage.memtable.Memtable;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/// Writes memtables and merged tables, keeping of each key only the newest version.
///
/// Older versions may go at once: a snapshot holds the memtables and the [Version] it was taken
/// from, so it never looks into the tables written here.
///
/// @param threads that may share one merge: the caller, and those of `others` that are idle
public record Compactor(TableOutput flushed, TableOutput merged, int threads, Executor others) {

  public List<VersionEdit.Added> flush(Memtable memtable, long nowMs) throws IOException {
    return at(
        0, flushed.write(memtable.cursor(Span.all(), Long.MAX_VALUE), List.of(), false, nowMs));
  }

  /// Merges or moves the input tables, and returns the manifest edit without committing it.
  ///
  /// @param kept accepts the keys that may still be read
  /// @param nowMs the earliest time at which the result will be read
  public VersionEdit compact(
      Version version, Compaction compaction, Predicate<Entry> kept, long nowMs)
      throws IOException {
    var removed = compaction.inputs().map(table -> table.info().number()).toList();
    var tables =
        compaction.onlyMoves()
            ? compaction.inputs().map(Table::info).toList()
            : merge(version, compaction, kept, nowMs);
    var added =
        tables.stream()
            .map(table ->
                new VersionEdit.Added(
                    version.deepestFreeLevel(compaction.baseLevel(), table), table))
            .toList();
    return new VersionEdit(null, removed, added);
  }

  private List<TableInfo> merge(
      Version version, Compaction compaction, Predicate<Entry> kept, long nowMs)
      throws IOException {
    var slices = new ArrayList<Subcompaction>();
    for (var span : compaction.slices(threads)) {
      slices.add(
          new Subcompaction(() ->
              merged.write(
                  living(version, compaction, span, kept, nowMs),
                  compaction.borders(),
                  true,
                  nowMs)));
    }
    return Subcompaction.writeAll(slices, others, merged);
  }

  /// Returns a cursor over the entries to write. An expired value becomes a tombstone, and a
  /// tombstone is kept only if a deeper level may hold an older value of its key.
  private static EntryCursor living(
      Version version, Compaction compaction, Span span, Predicate<Entry> kept, long nowMs)
      throws IOException {
    var sources = new ArrayList<EntryCursor>();
    for (var run : compaction.runsIn(span)) {
      sources.add(new LevelCursor(run, span, Table::cursorPastCache));
    }
    var newest = MergingCursor.of(sources, Span.Way.ASCENDING);
    return new EntryCursor() {
      @Override
      public boolean next() throws IOException {
        while (newest.next()) {
          if (!kept.test(newest)) {
            continue;
          }
          boolean dead = newest.tombstone() || newest.isExpired(nowMs);
          if (!dead || hidesOlder(newest.copyOfKey())) {
            at(newest);
            if (dead) {
              becomeTombstone();
            }
            return true;
          }
        }
        return false;
      }

      private boolean hidesOlder(byte[] key) {
        return version.mayHoldBelow(compaction.baseLevel(), key);
      }
    };
  }

  static List<VersionEdit.Added> at(int level, List<TableInfo> tables) {
    return tables.stream().map(table -> new VersionEdit.Added(level, table)).toList();
  }
}
