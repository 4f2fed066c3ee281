package io.ringhold.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ringhold.storage.manifest.Version;
import io.ringhold.storage.sstable.ClosedTables;
import io.ringhold.storage.sstable.Table;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Measures the picker's work for the tables of 256 GiB, which exist only as metadata. The picker
/// walks tables by streams and lists, so the bytes that it allocates stand for its work.
class PickerWorkTest {
  private static final int TABLES = 16_384;
  private static final long TABLE_BYTES = 16 << 20;

  /// @param covered how many tables of the last level lie below one newer table
  /// @param shift by how many keys the newer tables are shifted, so that they join partitions
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "one run,                    0,   0, 0, 0",
    "full partitions,            5, 128, 0, 4",
    "many old versions,          1,   1, 0, 0",
    "new keys above two runs,    1, 128, 0, 4",
    "one chain of all tables,    2,  10, 5, 0"
  })
  void choosingACompactionTakesLinearWork(
      String layout, int newerRuns, int covered, int shift, int levelZero) {
    long quarter = bytesAllocatedToPick(version(TABLES / 4, newerRuns, covered, shift, levelZero));
    long whole = bytesAllocatedToPick(version(TABLES, newerRuns, covered, shift, levelZero));

    assertThat(whole).as(layout).isLessThan(5 * quarter);
  }

  private static long bytesAllocatedToPick(Version version) {
    var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    // The first pick also loads classes, which is no work for each table.
    var _ =
        new CompactionPicker(4, 96 << 20, TABLE_BYTES)
            .pick(version, _ -> true, 0, Long.MAX_VALUE, () -> false);
    long before = thread.getCurrentThreadAllocatedBytes();
    var _ =
        new CompactionPicker(4, 96 << 20, TABLE_BYTES)
            .pick(version, _ -> true, 0, Long.MAX_VALUE, () -> false);
    long allocated = thread.getCurrentThreadAllocatedBytes() - before;
    return allocated;
  }

  private static Version version(int tables, int newerRuns, int covered, int shift, int levelZero) {
    var levels = new ArrayList<List<Table>>();
    levels.add(new ArrayList<>());
    for (int i = 0; i < levelZero; i++) {
      levels.getFirst().add(table(i, 0, 10 * tables));
    }
    for (int level = 1; level < Version.LEVELS; level++) {
      int depth = Version.LEVELS - 1 - level;
      int width = depth == 0 ? 10 : 10 * covered;
      var run = new ArrayList<Table>();
      for (int key = depth * shift; depth <= newerRuns && key < 10 * tables; key += width) {
        run.add(table(level * 1_000_000L + key, key, key + width - 1));
      }
      levels.add(run);
    }
    return Version.of(levels);
  }

  private static Table table(long number, int firstKey, int lastKey) {
    return ClosedTables.of(number, key(firstKey), key(lastKey), TABLE_BYTES, 0, Long.MAX_VALUE);
  }

  private static String key(int number) {
    return Integer.toString(1_000_000 + number);
  }
}
