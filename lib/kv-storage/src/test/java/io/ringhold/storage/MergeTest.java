package io.ringhold.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.MemoryFileSystem;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class MergeTest {
  private static final int KEYS = 140_000;
  private static final EngineOptions OPTIONS =
      new EngineOptions(16 << 20, 64 << 20, 0, 512, 16 << 20, 4, 64 << 20, Duration.ofMillis(1));

  private static final EngineOptions SMALL_TABLES =
      new EngineOptions(1 << 20, 8 << 20, 0, 512, 8_000, 4, 64_000, Duration.ofMillis(1));
  private static final Bytes HOT = Bytes.utf8("a");
  private static final int APPENDED = 40;
  private static final int SCATTERED = 4_000;

  /// A table has no more blocks than its index can count, however few bytes they take.
  @Test
  void whatCompressesToNearlyNothingCanBeReadAfterItWasMerged() {
    var background = new BackgroundInTurns(new Random(1));
    var files = new MemoryFileSystem();
    try (var engine =
            Engine.open(files, Model.ROOT, OPTIONS, EngineListener.NONE, () -> background);
        var shard = engine.openShard("s")) {
      var value = Bytes.wrap(new byte[512]);
      for (int i = 0; i < KEYS; i++) {
        shard.write(new WriteBatch().put(key(i), value));
        if (shard.wantsRotation()) {
          shard.rotate(Bytes.EMPTY);
        }
      }
      shard.flush(Bytes.EMPTY);
      background.runAll();
      assertThat(shard.stats().levels().getFirst().tables()).isLessThan(4);
      for (int i = 0; i < KEYS; i++) {
        assertThat(shard.get(key(i))).as("key %d", i).isNotNull();
      }
    }
  }

  /// Also on a disk that was full a moment ago.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMergedTableThatCannotBeReadReplacesNothing(boolean afterFullDisk) {
    var background = new BackgroundInTurns(new Random(1));
    var failures = new Failures();
    var files = new MemoryFileSystem();
    try (var engine = Engine.open(files, Model.ROOT, Model.TINY, failures, () -> background);
        var shard = engine.openShard("s")) {
      for (int i = 0; i < Model.TINY.levelZeroTablesMax(); i++) {
        shard.write(new WriteBatch().put(key(i), key(i)).put(key(9), key(i)));
        shard.flush(Bytes.EMPTY);
      }
      if (afterFullDisk) {
        files.setFreeBytes(0);
        while (background.turn()) {}
        assertThat(failures.all).singleElement().isInstanceOf(StorageException.DiskFull.class);
        files.setFreeBytes(1 << 20);
      }
      files.damageWrites(path -> path.toString().endsWith(".sst"));
      background.runAll();
    }
    try (var engine = Engine.open(files, Model.ROOT, Model.TINY, failures, () -> background);
        var shard = engine.openShard("s")) {
      for (int i = 0; i < Model.TINY.levelZeroTablesMax(); i++) {
        assertThat(shard.get(key(i))).isNotNull();
      }
    }
    assertThat(failures.all).last().isInstanceOf(StorageException.Failed.class);
  }

  @Test
  void theEngineCountsWhatFlushesAndMergesWroteAlsoForClosedShards() {
    var background = new BackgroundInTurns(new Random(1));
    var files = new MemoryFileSystem();
    try (var engine =
        Engine.open(files, Model.ROOT, SMALL_TABLES, EngineListener.NONE, () -> background)) {
      long written;
      try (var shard = engine.openShard("s")) {
        appendAndFlush(shard, 0);
        background.runAll();
        assertThat(engine.stats().flushedBytes()).isEqualTo(shard.stats().tableBytes());
        assertThat(engine.stats().compactedBytes()).isZero();
        for (int flush = 1; flush < 40; flush++) {
          appendAndFlush(shard, flush);
          background.runAll();
        }
        written = shard.stats().bytesWritten();
      }
      var stats = engine.stats();
      assertThat(stats.compactedBytes()).isPositive().isEqualTo(written - stats.flushedBytes());
    }
  }

  /// A flush writes each byte once, and a merge once more. Without skipping it is 4.4 times in all.
  @Test
  void appendedKeysAreNotWrittenAgainAndAgain() {
    var background = new BackgroundInTurns(new Random(1));
    var files = new MemoryFileSystem();
    try (var engine =
            Engine.open(files, Model.ROOT, SMALL_TABLES, EngineListener.NONE, () -> background);
        var shard = engine.openShard("s")) {
      for (int flush = 0; flush < 100; flush++) {
        appendAndFlush(shard, flush);
        background.runAll();
      }
      var stats = shard.stats();
      long stored = stats.tableBytes();
      assertThat(stats.bytesWritten()).isLessThan(3 * stored);
      assertAllThere(shard, 100);
    }
  }

  @Test
  void aBacklogIsMergedInStepsAndTheLargestFirst() {
    var background = new BackgroundInTurns(new Random(1));
    var files = new MemoryFileSystem();
    var neverMerges =
        new EngineOptions(1 << 20, 8 << 20, 0, 512, 8_000, 99, 1 << 20, Duration.ofMillis(1));
    try (var engine =
            Engine.open(files, Model.ROOT, neverMerges, EngineListener.NONE, () -> background);
        var small = engine.openShard("small");
        var large = engine.openShard("large")) {
      IntStream.range(0, 5).forEach(flush -> appendAndFlush(small, flush));
      IntStream.range(0, 20).forEach(flush -> appendAndFlush(large, flush));
    }
    try (var engine =
            Engine.open(files, Model.ROOT, SMALL_TABLES, EngineListener.NONE, () -> background);
        var small = engine.openShard("small");
        var large = engine.openShard("large")) {
      var backlogs = new LinkedHashSet<String>();
      do {
        backlogs.add(small.levelZeroTables() + " " + large.levelZeroTables());
        assertAllThere(large, 20);
      } while (background.turn());
      assertThat(backlogs).containsExactly("5 20", "5 12", "0 12", "0 4", "0 0");
    }
  }

  /// Each life of the engine is one step long. Scattered keys make every table overlap the whole
  /// level below, which is far too large here.
  @Test
  void anEngineThatRestartsAgainAndAgainDrainsLevelZeroInShortSteps() {
    var background = new BackgroundInTurns(new Random(1));
    var files = new MemoryFileSystem();
    var expected = new HashMap<Bytes, Bytes>();
    var random = new Random(1);
    for (int trigger : new int[] {4, 99}) {
      var oneLevel =
          new EngineOptions(1 << 20, 8 << 20, 0, 512, 8_000, trigger, 1 << 30, Duration.ZERO);
      try (var engine =
              Engine.open(files, Model.ROOT, oneLevel, EngineListener.NONE, () -> background);
          var shard = engine.openShard("s")) {
        for (int flush = 0; flush < 20; flush++) {
          scatterAndFlush(shard, trigger == 4 ? 300 : 50, random, expected);
        }
        background.runAll();
      }
    }
    var small = new EngineOptions(1 << 20, 8 << 20, 0, 512, 8_000, 4, 32_000, Duration.ZERO);
    int backlog = 20;
    for (int life = 0; backlog >= 4; life++) {
      assertThat(life).isLessThan(200);
      try (var engine =
              Engine.open(files, Model.ROOT, small, EngineListener.NONE, () -> background);
          var shard = engine.openShard("s")) {
        assertThat(background.turn()).isTrue();
        assertThat(shard.stats().bytesWritten()).isLessThan(2 * small.partitionBytesMin());
        backlog = shard.levelZeroTables();
        for (int i = backlog < 4 ? 0 : life % 16; i < SCATTERED; i += backlog < 4 ? 1 : 16) {
          var found = shard.get(key(i));
          assertThat(found == null ? null : found.value()).isEqualTo(expected.get(key(i)));
        }
      }
    }
  }

  private static void scatterAndFlush(
      Shard shard, int writes, Random random, Map<Bytes, Bytes> expected) {
    for (int i = 0; i < writes; i++) {
      Bytes key = key(random.nextInt(SCATTERED));
      if (random.nextInt(5) == 0) {
        shard.write(new WriteBatch().delete(key));
        expected.remove(key);
      } else {
        byte[] value = new byte[100];
        random.nextBytes(value);
        shard.write(new WriteBatch().put(key, Bytes.wrap(value)));
        expected.put(key, Bytes.wrap(value));
      }
    }
    shard.flush(Bytes.EMPTY);
  }

  /// As a shard with history does: it overwrites a low key, and appends high ones.
  private static void appendAndFlush(Shard shard, int flush) {
    var batch = new WriteBatch().put(HOT, key(flush));
    var random = new Random(flush);
    for (int i = 0; i < APPENDED; i++) {
      byte[] value = new byte[100];
      random.nextBytes(value);
      batch.put(appended(flush * APPENDED + i), Bytes.wrap(value));
    }
    shard.write(batch);
    shard.flush(Bytes.EMPTY);
  }

  private static void assertAllThere(Shard shard, int flushes) {
    assertThat(requireNonNull(shard.get(HOT)).value()).isEqualTo(key(flushes - 1));
    assertThat(IntStream.range(0, flushes * APPENDED).filter(i -> shard.get(appended(i)) == null))
        .isEmpty();
  }

  private static Bytes appended(int number) {
    return Bytes.utf8("log-%08d".formatted(number));
  }

  /// In scattered order, so that every flushed table overlaps with the others.
  private static Bytes key(int number) {
    return Bytes.utf8(HexFormat.of().toHexDigits(number * 0x9e3779b1));
  }
}
