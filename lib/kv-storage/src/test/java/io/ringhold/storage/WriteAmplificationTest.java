package io.ringhold.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.MemoryFileSystem;
import io.ringhold.storage.manifest.Manifest;
import io.ringhold.storage.manifest.VersionEdit;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A twin of the benchmark with six million records, with data and memtables 256 times smaller.
@Tag("slow")
class WriteAmplificationTest {
  private static final int RECORDS = 6_000_000 / 256;
  private static final int RECORD_BYTES = 1_024;
  private static final long LIVE_BYTES = (long) RECORDS * RECORD_BYTES;
  private static final int PARTITION_BYTES = 768 << 10;
  private static final EngineOptions OPTIONS =
      new EngineOptions(
          96 << 10, 192 << 10, 0, 4 << 10, 128 << 10, 4, PARTITION_BYTES, Duration.ZERO);

  private final Random random = new Random(1);
  private final BackgroundInTurns background = new BackgroundInTurns(new Random(1));
  private final MemoryFileSystem files = new MemoryFileSystem();
  private final Map<Bytes, Long> sequences = new HashMap<>();
  private Engine engine = open(OPTIONS);
  private Shard shard = engine.openShard("s");
  private long tableBytesMost;
  private long stepBytesMost;
  private long freeBytes = Long.MAX_VALUE / 2;

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void loadingAndOverwritingWriteEachByteFewTimesInBoundedSpace() {
    load();
    long loaded = shard.stats().bytesWritten();
    assertThat((double) loaded / LIVE_BYTES).isLessThan(6);

    for (int i = 0; i < RECORDS; i++) {
      put(scattered(random.nextInt(RECORDS)));
    }
    assertThat((double) (shard.stats().bytesWritten() - loaded) / LIVE_BYTES).isLessThan(7);
    assertThat((double) tableBytesMost / LIVE_BYTES).isLessThan(1.5);
    assertThat(stepBytesMost).isLessThan(4 * PARTITION_BYTES);
    assertAllThere();
  }

  @Test
  void keysInAscendingOrderAreWrittenOnce() {
    for (int i = 0; i < RECORDS / 4; i++) {
      put(Bytes.utf8("%024d".formatted(i)));
    }

    assertThat(shard.stats().bytesWritten()).isEqualTo(shard.stats().tableBytes());
  }

  @Test
  void scatteredDeletesGiveTheirSpaceBack() {
    load();
    for (int i = 0; i < RECORDS; i += 2) {
      shard.write(new WriteBatch().delete(scattered(i)));
      sequences.remove(scattered(i));
      if (i % 500 == 0) {
        flush();
      }
    }
    flush();

    assertThat((double) shard.stats().tableBytes() / (LIVE_BYTES / 2)).isLessThan(1.5);
    assertThat(shard.get(scattered(0))).isNull();
    assertAllThere();
  }

  @Test
  void aFewScatteredDeletesDoNotRewriteTheShard() {
    load();
    flush();
    long loaded = shard.stats().bytesWritten();
    for (int i = 0; i < 200; i++) {
      shard.write(new WriteBatch().delete(scattered(i)));
    }
    flush();

    assertThat(shard.stats().bytesWritten() - loaded).isLessThan(LIVE_BYTES / 4);
  }

  /// The usual steps need up to four partitions of room, and would all wait for ever.
  @Test
  void levelZeroKeepsDrainingOnADiskWithLittleRoom() {
    load();
    freeBytes = OPTIONS.spareDiskBytes() + 9 * OPTIONS.tableBytesMax();
    for (int i = 0; i < RECORDS; i++) {
      put(scattered(random.nextInt(RECORDS)));
      assertThat(shard.levelZeroPressure()).isZero();
    }

    assertAllThere();
  }

  @Test
  void aSmallShardIsNotRewrittenForEveryFewTinyFlushes() {
    for (int i = 0; i < 700; i++) {
      put(scattered(i));
    }
    flush();
    long loaded = shard.stats().bytesWritten();
    for (int i = 0; i < 40; i++) {
      put(scattered(i));
      flush();
    }

    assertThat(shard.stats().bytesWritten() - loaded).isLessThan(2 * shard.stats().tableBytes());
  }

  /// Leveled compactions left unaligned tables in levels 1 to 3, which all overlap in one chain.
  @Test
  void theLevelsOfAnOlderReleaseAreTakenOverInShortSteps() throws IOException {
    int[] recordsOfLevel = {0, 200, 2_000, 8_000};
    var levelOfTable = new HashMap<Long, Integer>();
    reopen(new EngineOptions(1 << 30, 1 << 30, 0, 4 << 10, 8 << 10, 9_999, 1, Duration.ZERO));
    for (int level = 3; level > 0; level--) {
      for (int i = 0; i < recordsOfLevel[level]; i++) {
        put(scattered(random.nextInt(8_000)));
      }
      shard.flush(Bytes.EMPTY);
      var version = shard.retainedVersion();
      for (var table : version.level(0)) {
        levelOfTable.putIfAbsent(table.info().number(), level);
      }
      version.release();
    }
    engine.close();
    moveTables(levelOfTable);
    reopen(OPTIONS);
    stepBytesMost = 0;

    for (int i = 0; i < 8_000; i++) {
      put(scattered(random.nextInt(8_000)));
    }

    assertThat(stepBytesMost).isLessThan(4 * PARTITION_BYTES);
    assertThat((double) shard.stats().tableBytes() / sequences.size() / RECORD_BYTES)
        .isLessThan(1.5);
    assertAllThere();
  }

  private void moveTables(Map<Long, Integer> levelOfTable) throws IOException {
    try (var manifest = Manifest.open(files, Model.ROOT.resolve("s"))) {
      var added =
          manifest.live().tables().stream()
              .map(VersionEdit.Added::table)
              .map(table ->
                  new VersionEdit.Added(requireNonNull(levelOfTable.get(table.number())), table))
              .toList();
      manifest.commit(new VersionEdit(null, List.copyOf(levelOfTable.keySet()), added));
    }
  }

  private Engine open(EngineOptions options) {
    return Engine.open(files, Model.ROOT, options, EngineListener.NONE, () -> background);
  }

  private void reopen(EngineOptions options) {
    engine.close();
    engine = open(options);
    shard = engine.openShard("s");
  }

  private void load() {
    for (int i = 0; i < RECORDS; i++) {
      put(scattered(i));
    }
  }

  private void put(Bytes key) {
    byte[] value = new byte[RECORD_BYTES - key.array().length];
    random.nextBytes(value);
    sequences.put(key, shard.write(new WriteBatch().put(key, Bytes.wrap(value))));
    if (shard.wantsRotation()) {
      flush();
    }
  }

  private void flush() {
    shard.rotate(Bytes.EMPTY);
    int turns = 0;
    for (long before = shard.stats().bytesWritten(); background.turn(); ) {
      files.setFreeBytes(freeBytes);
      assertThat(turns++).as("turns, of which a wait for room takes any number").isLessThan(10_000);
      var stats = shard.stats();
      tableBytesMost = Math.max(tableBytesMost, stats.tableBytes());
      stepBytesMost = Math.max(stepBytesMost, stats.bytesWritten() - before);
      before = stats.bytesWritten();
    }
  }

  private void assertAllThere() {
    sequences.forEach((key, sequence) ->
        assertThat(shard.get(key)).extracting(Versioned::version).isEqualTo(sequence));
  }

  private static Bytes scattered(int number) {
    return Bytes.utf8(HexFormat.of().toHexDigits(number * 0x9e3779b97f4a7c15L));
  }
}
