package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.entry.Span;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.manifest.VersionEdit;
import io.ringhold.storage.sstable.Table;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Frees the space of all dead entries on a disk that may have no room for a merge.
///
/// A pass rewrites each table in its own level, so it needs room only for the live part of one
/// table. It begins at the deepest level: once a deleted value is gone, its delete can go, too.
/// Level 0 is rewritten as a whole, because the order of its tables depends on what they hold.
///
/// After a pass that wrote much to free little, it backs off: the next passes leave tables alone
/// that are nearly all live, until they find enough dead bytes in all tables together.
///
/// Only one thread at a time may use it, except for [#deadBytesInCheckpoints].
public final class Reclaimer {
  private static final int BACKOFF_PASSES = 60;

  /// A rewrite is costly if it writes more than this many bytes for each that it frees.
  private static final int COSTLY_RATIO = 8;

  /// A planned rewrite of tables that have dead entries.
  ///
  /// @param liveBytes the estimated size of the new tables
  public record Rewrite(Compaction compaction, long liveBytes) {}

  /// Records that a table had no dead entry when the writes up to `sequence` were flushed.
  private record Clean(long sequence, long firstExpiryMs) {}

  /// @param table null for the whole of level 0
  private record Step(int level, @Nullable Table table) {}

  private final TableOutput output;
  private final Predicate<Table> isInCheckpoint;
  private final Deque<Step> pass = new ArrayDeque<>();

  /// The tables found free of obsolete entries, so that later passes need not read them again.
  private final Map<Table, Clean> clean = new WeakHashMap<>();

  private final List<Table> replaced = new ArrayList<>();

  private final long enoughDeadBytes;
  private long deadBytesInPass;
  private boolean wasPassCostly;
  private int backoffPasses;
  private long linkedDeadBytesInPass;
  private volatile long linkedDeadBytes;

  /// @param enoughDeadBytes once a pass over all tables has found this many dead bytes, it stops
  ///   sparing tables that are nearly all live, as it does after a pass that freed little
  public Reclaimer(TableOutput output, long enoughDeadBytes, Predicate<Table> isInCheckpoint) {
    this.enoughDeadBytes = enoughDeadBytes;
    this.output = output;
    this.isInCheckpoint = isInCheckpoint;
  }

  public boolean isInPass() {
    return !pass.isEmpty();
  }

  public void beginPass(Version version) {
    if (deadBytesInPass >= enoughDeadBytes) {
      backoffPasses = 0;
    } else {
      backoffPasses = wasPassCostly ? BACKOFF_PASSES : Math.max(0, backoffPasses - 1);
    }
    deadBytesInPass = 0;
    linkedDeadBytes = linkedDeadBytesInPass;
    linkedDeadBytesInPass = 0;
    wasPassCostly = false;
    for (int level = Version.LEVELS - 1; level > 0; level--) {
      for (var table : version.level(level)) {
        pass.add(new Step(level, table));
      }
    }
    pass.add(new Step(0, null));
  }

  public void endPass() {
    pass.clear();
    linkedDeadBytesInPass = 0;
    linkedDeadBytes = 0;
  }

  /// Returns the dead bytes that this pass or the last has found in tables that a checkpoint links.
  /// Their space returns only after the checkpoint is deleted.
  public long deadBytesInCheckpoints() {
    return linkedDeadBytes;
  }

  /// Reads the next table (or all of level 0) that may have deleted, replaced or expired entries,
  /// and plans its rewrite. Returns null if it has too few, if a checkpoint would keep its file, or
  /// if no table is left to check.
  public @Nullable Rewrite next(Version version, Predicate<Entry> kept, long nowMs)
      throws IOException {
    while (pass.poll() instanceof Step(var level, var wanted)) {
      var tables =
          version.level(level).stream()
              .filter(table -> wanted == null || table.equals(wanted))
              .toList();
      var above =
          IntStream.range(0, Math.max(1, level))
              .mapToObj(version::level)
              .flatMap(List::stream)
              .toList();
      for (var table : tables) {
        if (!table.info().endsIn(kept) || mayHaveDeadEntries(table, above, nowMs)) {
          return measure(
              Compaction.rewrite(level, tables, List.of()),
              new LiveEntryCursor(version, level, tables, kept, nowMs),
              above.stream().mapToLong(Compaction::sequenceMaxOf).max().orElse(0));
        }
      }
    }
    return null;
  }

  private boolean mayHaveDeadEntries(Table table, List<Table> above, long nowMs)
      throws IOException {
    var properties = table.info().properties();
    var known =
        clean.getOrDefault(
            table, new Clean(0, properties.mergeAtMs() == Entry.NEVER ? Entry.NEVER : 0));
    var newer =
        above.stream().filter(other -> Compaction.sequenceMaxOf(other) > known.sequence()).toList();
    return properties.tombstones() > 0
        || known.firstExpiryMs() <= nowMs
        || haveKeyIn(newer, table.info());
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

  private @Nullable Rewrite measure(Compaction compaction, LiveEntryCursor live, long sequence)
      throws IOException {
    long entries =
        compaction.inputs().mapToLong(table -> table.info().properties().entries()).sum();
    long dead = entries;
    long liveBytes = 0;
    long firstExpiryMs = Entry.NEVER;
    while (live.next()) {
      dead--;
      liveBytes += live.bytes() + Long.BYTES;
      firstExpiryMs = Math.min(firstExpiryMs, live.expiresAtMs());
    }
    if (dead > 0) {
      long deadBytes = Math.max(live.skippedBytes(), compaction.inputBytes() * dead / entries);
      if (compaction.inputs().anyMatch(isInCheckpoint)) {
        linkedDeadBytesInPass += deadBytes;
        linkedDeadBytes = Math.max(linkedDeadBytes, linkedDeadBytesInPass);
      }
      if (compaction.inputs().allMatch(isInCheckpoint)) {
        return null;
      }
      deadBytesInPass += deadBytes;
      boolean isCostly = compaction.inputBytes() - deadBytes > COSTLY_RATIO * deadBytes;
      if (isCostly && backoffPasses > 0 && deadBytesInPass < enoughDeadBytes) {
        return null;
      }
      wasPassCostly |= isCostly;
      return new Rewrite(compaction, Math.min(liveBytes, compaction.inputBytes()));
    }
    for (var table : compaction.base()) {
      clean.put(table, new Clean(sequence, firstExpiryMs));
    }
    return null;
  }

  /// Rewrites the tables with only their live entries, and returns the uncommitted manifest edit.
  public VersionEdit write(
      Version version, Compaction compaction, Predicate<Entry> kept, long nowMs)
      throws IOException {
    int level = compaction.level();
    var live = new LiveEntryCursor(version, level, compaction.base(), kept, nowMs);
    var added = Compactor.at(level, output.write(live, List.of(), true, nowMs));
    replaced.addAll(compaction.base());
    return new VersionEdit(
        null, compaction.inputs().map(table -> table.info().number()).toList(), added);
  }

  /// Whether a reader still retains a table that was rewritten, so that its space is not free yet.
  public boolean isHeldUp() {
    replaced.removeIf(Table::isGone);
    return !replaced.isEmpty();
  }
}
