package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.MemoryFileSystem;
import io.ringhold.storage.io.ReadMode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a get costs must not grow with the data. The bench's scenario `beyond-memory` checks that
/// with 30 GB. As there, a block of the smallest size holds four records here, and the cache has
/// less than 6 bytes for each record.
class BeyondMemoryTest {
  private static final int RECORDS = 200_000;
  private static final int GETS = 20_000;
  private static final EngineOptions OPTIONS =
      new EngineOptions(1 << 20, 2 << 20, 1_120_000, 64, 64 << 10, 4, 300_000, Duration.ZERO);

  private final Random random = new Random(1);
  private final MemoryFileSystem files = new MemoryFileSystem();
  private final BackgroundInTurns background = new BackgroundInTurns(random);

  @AutoClose
  private final Engine engine =
      Engine.open(files, Model.ROOT, OPTIONS, EngineListener.NONE, () -> background);

  private final Shard shard = engine.openShard("a");

  @Test
  void aGetNeedsOneReadOfTheDiskWithTenTimesTheData() {
    load(0, RECORDS / 10);
    assertThat(readsPerGet(RECORDS / 10)).isLessThan(1.15);

    load(RECORDS / 10, RECORDS);
    assertThat(readsPerGet(RECORDS)).isLessThan(1.15);
  }

  @Test
  void theOpenFilesDoNotGrowWithTheTables() {
    int shards = 300;
    for (int name = 0; name < shards; name++) {
      var other = engine.openShard("shard" + name);
      other.write(new WriteBatch().put(key(0), Bytes.EMPTY));
      other.flush(Bytes.EMPTY);
      assertThat(other.get(key(0))).isNotNull();
    }
    assertThat(files.openFiles() - shards - 1).as("besides manifests and lock").isEqualTo(256);
  }

  @Test
  void scatteredDeletesRewriteAFewPartitionsAtOnceAndTheOthersWhenTheShardIsIdle() {
    // Ascending keys make each flushed table a partition of its own, without older versions.
    for (int record = 0; record < RECORDS; record++) {
      shard.write(new WriteBatch().put(bytes(record), Bytes.EMPTY));
      if (record % 10_000 == 9_999) {
        shard.flush(Bytes.EMPTY);
      }
    }
    background.runAll();
    long loadedBytes = shard.stats().tableBytes();
    long writtenBefore = shard.stats().bytesWritten();
    for (int record = 0; record < RECORDS; record += 10) {
      shard.write(new WriteBatch().delete(bytes(record)));
    }
    shard.flush(Bytes.EMPTY);

    while (background.turn()) {}
    long writtenWhileBusy = shard.stats().bytesWritten() - writtenBefore;
    assertThat(writtenWhileBusy).isBetween(loadedBytes / 10, loadedBytes * 2 / 3);

    // A flush restarts the idle period.
    shard.write(new WriteBatch().put(bytes(RECORDS), Bytes.EMPTY));
    shard.flush(Bytes.EMPTY);
    background.round();
    assertThat(shard.stats().bytesWritten() - writtenBefore).isLessThan(loadedBytes * 2 / 3);

    long writtenBeforeIdle = shard.stats().bytesWritten();
    background.runAll();
    assertThat(shard.stats().bytesWritten()).isGreaterThan(writtenBeforeIdle);
    assertThat(shard.stats().tableBytes()).isLessThan(loadedBytes * 19 / 20);
    shard.close();
    var reopened = engine.openShard("a");
    assertThat(IntStream.range(0, RECORDS).filter(record -> reopened.get(bytes(record)) == null))
        .containsExactlyElementsOf(IntStream.range(0, RECORDS / 10).mapToObj(i -> 10 * i).toList());
  }

  @ParameterizedTest
  @CsvSource({
    " 384,    900,  4",
    " 384,   1100,  8",
    " 384,  30000,  8",
    "1024,   3000,  4",
    "1024,   6000,  8",
    "1024,  30000, 16",
    "1024, 900000, 16"
  })
  void blocksGrowWithTheDataOfANodeUpToALimit(long heapMib, long megabytes, int blockKib) {
    var options = EngineOptions.forNode(2, heapMib << 20, 0);
    assertThat(options.blockBytesFor(megabytes * 1_000_000)).isEqualTo(blockKib << 10);
  }

  private void load(int from, int to) {
    for (int record = from; record < to; record++) {
      shard.write(new WriteBatch().put(key(record), Bytes.EMPTY));
      if (record % 5_000 == 4_999) {
        shard.flush(Bytes.EMPTY);
        background.runAll();
      }
    }
  }

  /// The first half of the gets fills the cache, and the second half counts.
  private double readsPerGet(int records) {
    long before = 0;
    for (int get = 0; get < 2 * GETS; get++) {
      before = get == GETS ? files.reads() : before;
      Bytes key = key(random.nextInt(records));
      assertThat(ReadMode.REFUSABLE_GET.call(() -> shard.get(key))).isNotNull();
    }
    return (double) (files.reads() - before) / GETS;
  }

  private static Bytes key(int record) {
    return bytes(record * 0x9E3779B97F4A7C15L);
  }

  private static Bytes bytes(long number) {
    return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }
}
