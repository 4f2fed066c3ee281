package io.ringhold.storage.compaction;

import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.sstable.Table;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses the next leveled compaction: each level may hold ten times the bytes of the one above.
/// It decides from the list of live tables, without reading them.
///
/// @param levelZeroTablesMax level 0 is merged when it has so many tables
/// @param levelOneBytesMax target of level 1
public record CompactionPicker(int levelZeroTablesMax, long levelOneBytesMax) {
  private static final int RATIO = 10;

  /// Returns the most urgent compaction, or null if no level is too large, no table is due to lose
  /// its tombstones and expired values, and `kept` accepts the first and last key of every table.
  public @Nullable Compaction pick(Version version, Predicate<Entry> kept, long nowMs) {
    int level = mostOverfull(version);
    if (level < 0) {
      return pickForDeadEntries(version, kept, nowMs);
    }
    var upper = level == 0 ? version.level(0) : List.of(leastOverlapping(version, level));
    return down(version, level, upper, false);
  }

  /// Returns a compaction of the first table that is due to lose its tombstones and expired values,
  /// or null. Such a table moves down until nothing lies below it, and then they can go. Level 0
  /// moves as a whole, since its tables may overlap. Keys that `kept` rejects are dropped in place.
  private static @Nullable Compaction pickForDeadEntries(
      Version version, Predicate<Entry> kept, long nowMs) {
    for (int level = 0; level < Version.LEVELS; level++) {
      for (var table : version.level(level)) {
        boolean dead = table.info().properties().mergeAtMs() <= nowMs;
        if (dead || !table.info().endsIn(kept)) {
          var upper = level == 0 ? version.level(0) : List.of(table);
          return level == 0 || (dead && version.mayHoldBelow(level, table.info()))
              ? down(version, level, upper, true)
              : new Compaction(level, level, upper, List.of(), true);
        }
      }
    }
    return null;
  }

  private static Compaction down(Version version, int level, List<Table> upper, boolean dropsDead) {
    int target = level + 1;
    return new Compaction(
        level, target, upper, overlapping(version.level(target), upper), dropsDead);
  }

  /// Returns the tables of a level that overlap the key range of `upper`. Those in its gaps count
  /// too, because a merged table may span any gap.
  private static List<Table> overlapping(List<Table> level, List<Table> upper) {
    var first =
        upper.stream()
            .map(table -> table.info().firstKey())
            .min(Arrays::compareUnsigned)
            .orElseThrow();
    var last =
        upper.stream()
            .map(table -> table.info().lastKey())
            .max(Arrays::compareUnsigned)
            .orElseThrow();
    return level.stream().filter(table -> table.info().overlaps(first, last)).toList();
  }

  /// Returns the level that is furthest over its target size, or -1. The last level has no target.
  private int mostOverfull(Version version) {
    int worst = -1;
    double worstScore = 1;
    for (int level = 0; level < Version.LEVELS - 1; level++) {
      double score = score(version, level);
      if (score >= worstScore) {
        worst = level;
        worstScore = score;
      }
    }
    return worst;
  }

  private double score(Version version, int level) {
    return level == 0
        ? (double) version.level(0).size() / levelZeroTablesMax
        : version.bytes(level) / (levelOneBytesMax * Math.pow(RATIO, level - 1));
  }

  /// Returns the table of a level that overlaps the fewest bytes below, relative to its own size.
  private static Table leastOverlapping(Version version, int level) {
    var below = version.level(level + 1);
    return version.level(level).stream()
        .min(Comparator.comparingDouble(table -> overlapRatio(table, below)))
        .orElseThrow();
  }

  private static double overlapRatio(Table table, List<Table> below) {
    long overlapping =
        below.stream()
            .filter(other -> other.info().overlaps(table.info()))
            .mapToLong(other -> other.info().bytes())
            .sum();
    return (double) overlapping / table.info().bytes();
  }
}
