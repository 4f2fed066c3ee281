package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.EntryCursor;
import io.ringhold.storage.entry.MergingCursor;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.sstable.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Iterates over the entries of some tables that readers still need. A merge judges by the tables
/// that it reads. This cursor looks each key up in the other levels, which is slower, but exact.
final class LiveEntryCursor extends EntryCursor {
  private final Version version;
  private final int level;
  private final Predicate<Entry> kept;
  private final long nowMs;
  private final EntryCursor newest;
  private long skippedBytes;

  /// @param tables the tables to iterate over: all of level 0, or one table of a deeper level
  LiveEntryCursor(Version version, int level, List<Table> tables, Predicate<Entry> kept, long nowMs)
      throws IOException {
    this.version = version;
    this.level = level;
    this.kept = kept;
    this.nowMs = nowMs;
    var sources = new ArrayList<EntryCursor>();
    for (var table : tables) {
      sources.add(table.cursorPastCache(Span.all()));
    }
    newest = MergingCursor.of(sources, Span.Way.ASCENDING);
  }

  @Override
  public boolean next() throws IOException {
    while (newest.next()) {
      if (isNeeded()) {
        at(newest);
        return true;
      }
      skippedBytes += newest.bytes();
    }
    return false;
  }

  /// Returns the size of the obsolete entries skipped so far. It does not count older versions of a
  /// key whose newer version is in another of the cursor's tables.
  long skippedBytes() {
    return skippedBytes;
  }

  private boolean isNeeded() throws IOException {
    byte[] key = newest.copyOfKey();
    if (!kept.test(newest) || version.holds(0, level, key)) {
      return false;
    }
    boolean isDead = newest.tombstone() || newest.isExpired(nowMs);
    // Without a dead entry, an older value below it would be read again.
    return !isDead || version.holds(level + 1, Version.LEVELS, key);
  }
}
