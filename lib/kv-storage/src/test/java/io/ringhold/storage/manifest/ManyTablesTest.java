package io.ringhold.storage.manifest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.sun.management.ThreadMXBean;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.io.FileSystem;
import io.ringhold.storage.io.MemoryFileSystem;
import io.ringhold.storage.sstable.ClosedTables;
import io.ringhold.storage.sstable.TableInfo;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Counts the work for the tables of 256 GiB, which exist only as metadata.
class ManyTablesTest {
  private static final int TABLES = 16_384;
  private static final int LEVEL = Version.LEVELS - 1;
  private static final Path ROOT = Path.of("/data");

  private long comparisons;
  private long namesRead;

  @Test
  void anEditComparesEachTableOfItsLevelAboutOnceAndLeavesTheLevelInOrder() {
    var live =
        LiveTables.none(
                (one, other) -> {
                  comparisons++;
                  return TableInfo.BY_FIRST_KEY.compare(one, other);
                })
            .with(adding(scattered(TABLES)));
    var random = new Random(1);
    for (int number = TABLES; number < TABLES + 20; number++) {
      var edit = replacing(live.level(LEVEL).get(random.nextInt(TABLES)), number);
      comparisons = 0;
      live = live.with(edit);
      assertThat(comparisons).isLessThan(TABLES + 100);
      // So the sort in Version.of is linear as well.
      assertThat(live.level(LEVEL)).hasSize(TABLES).isSortedAccordingTo(TableInfo.BY_FIRST_KEY);
    }
  }

  @Test
  void anEditThatDoesNotFitTheTablesIsRefusedLiveAndInAReplay() {
    var first = adding(scattered(3));
    var again = new VersionEdit.Added(0, scattered(3).getFirst());
    var fresh = new VersionEdit.Added(0, scattered(4).getFirst());
    for (var edit :
        List.of(
            new VersionEdit(null, List.of(3L), List.of()),
            new VersionEdit(null, List.of(1L, 1L), List.of()),
            new VersionEdit(null, List.of(), List.of(again)),
            new VersionEdit(null, List.of(0L), List.of(fresh, fresh)))) {
      assertThatIllegalStateException().isThrownBy(() -> LiveTables.none().with(first).with(edit));
      var replay = new BulkVersionEdit();
      replay.accumulate(first);
      assertThatIllegalStateException().isThrownBy(() -> replay.accumulate(edit));
    }
  }

  /// Allocated bytes stand for the work of the replay, which once copied all tables for each edit.
  @Test
  void openingAShardTakesLinearWorkAndOpensNoTable() throws IOException {
    long quarter = bytesAllocatedToOpen(TABLES / 4);
    namesRead = 0;
    assertThat(bytesAllocatedToOpen(TABLES)).isLessThan(6 * quarter);
    assertThat(namesRead).isLessThan(10L * TABLES);
  }

  private long bytesAllocatedToOpen(int count) throws IOException {
    var files = new MemoryFileSystem();
    var directory = ROOT.resolve("s");
    files.createDirectories(directory);
    var tables = scattered(count);
    try (var manifest = Manifest.create(files, directory, LiveTables.none().with(adding(tables)))) {
      for (int i = 0; i < count / 64; i++) {
        manifest.commit(replacing(tables.get(i), count + i));
      }
      for (var table : manifest.live().level(LEVEL)) {
        files.create(directory.resolve(table.fileName())).close();
      }
    }
    var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    try (var engine =
        Engine.open(countingNames(files), ROOT, EngineOptions.defaults(), EngineListener.NONE)) {
      long before = thread.getCurrentThreadAllocatedBytes();
      var shard = engine.openShard("s");
      long allocated = thread.getCurrentThreadAllocatedBytes() - before;
      assertThat(shard.stats().levels().get(LEVEL).tables()).isEqualTo(count);
      assertThat(files.openFiles()).as("only the lock").isOne();
      return allocated;
    }
  }

  private FileSystem countingNames(FileSystem files) {
    return (FileSystem)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {FileSystem.class},
            (_, method, arguments) -> {
              var result = method.invoke(files, arguments);
              return result instanceof List<?> names ? counting(names) : result;
            });
  }

  private List<Object> counting(List<?> names) {
    return new AbstractList<>() {
      @Override
      public Object get(int index) {
        namesRead++;
        return names.get(index);
      }

      @Override
      public int size() {
        return names.size();
      }
    };
  }

  /// Returns tables whose numbers say nothing about the order of their keys.
  private static List<TableInfo> scattered(int count) {
    var places = new ArrayList<>(IntStream.range(0, count).boxed().toList());
    Collections.shuffle(places, new Random(count));
    return IntStream.range(0, count)
        .mapToObj(number -> {
          var key = Integer.toString(1_000_000 + places.get(number));
          return ClosedTables.of(number, key, key + "z", 16 << 20, 0, Long.MAX_VALUE).info();
        })
        .toList();
  }

  private static VersionEdit adding(List<TableInfo> tables) {
    return new VersionEdit(
        null, List.of(), tables.stream().map(one -> new VersionEdit.Added(LEVEL, one)).toList());
  }

  private static VersionEdit replacing(TableInfo old, long number) {
    var next = new TableInfo(number, old.id(), old.bytes(), old.properties());
    return new VersionEdit(
        null, List.of(old.number()), List.of(new VersionEdit.Added(LEVEL, next)));
  }
}
