package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.MemoryFileSystem;
import java.time.Duration;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RangeEstimatorTest {
  private static final int KEYS = 20_000;
  private static final int BLOCKS = 256;
  private static final long NOW_MS = 1_000;

  private final Random random = new Random(1);
  private final MemoryFileSystem files = new MemoryFileSystem();
  private final BackgroundInTurns background = new BackgroundInTurns(new Random(1));
  private final Engine engine =
      Engine.open(
          files,
          Model.ROOT,
          new EngineOptions(1 << 24, 1 << 26, 1 << 20, 512, 200_000, 4, 1 << 20, Duration.ZERO),
          EngineListener.NONE,
          () -> background);
  private final Shard shard = engine.openShard("s");

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void keysThatWereWrittenOnceAreCountedExactlyFromAFewBlocks() {
    flush(KEYS, i -> put("a", i, random.nextInt(400)));
    shard.write(put("b", 0, 1));
    long read = files.bytesRead();
    assertThat(estimate(KeyRange.all(), _ -> true, 16).keys()).isEqualTo(KEYS + 1);
    assertThat(files.bytesRead() - read).isLessThan(shard.stats().tableBytes() / 10);
  }

  @Test
  void overwrittenDeletedAndExpiredKeysDoNotCount() {
    flush(KEYS, i -> put("a", i, 100));
    flush(KEYS / 2, _ -> put("a", random.nextInt(KEYS), 30));
    flush(KEYS / 4, i -> new WriteBatch().delete(key("a", i)));
    flush(KEYS / 4, _ -> new WriteBatch().put(key("a", random.nextInt(KEYS)), value(9), NOW_MS));
    for (int i = 0; i < KEYS / 4; i++) {
      shard.write(put("a", random.nextInt(KEYS), 50));
    }
    assertCloseToAScan(KeyRange.all(), _ -> true);
    shard.flush(Bytes.EMPTY);
    background.runAll();
    assertCloseToAScan(KeyRange.all(), _ -> true);
  }

  @Test
  void onlyTheRangeAndTheChosenKeysCountWhateverTheSizeOfTheirNeighbours() {
    flush(KEYS, i -> i % 20 == 0 ? put("b", i, 150) : put(i % 2 == 0 ? "a" : "c", i, 0));
    for (var prefix : new String[] {"a", "b", "c"}) {
      assertCloseToAScan(KeyRange.prefix(Bytes.utf8(prefix)), _ -> true);
    }
    assertCloseToAScan(KeyRange.all(), entry -> entry.sequence() % 3 > 0);
    assertThat(estimate(KeyRange.prefix(Bytes.utf8("bb")), _ -> true, BLOCKS).keys()).isZero();
  }

  @Test
  void theCostOfAScanIsKnownWithoutReadingTheTablesInsideTheRange() {
    assertThat(estimate(KeyRange.all(), _ -> true, BLOCKS).keys()).isZero();
    flush(KEYS, i -> put("a", i, 100));
    try (var snapshot = shard.snapshot()) {
      long read = files.bytesRead();
      var all = snapshot.estimator(KeyRange.all());
      assertThat(all.tableEntries()).isEqualTo(KEYS);
      assertThat(all.tableBytes()).isEqualTo(shard.stats().tableBytes());
      assertThat(files.bytesRead()).isEqualTo(read);
      var tenth = snapshot.estimator(new KeyRange(key("a", 500), key("a", 500 + KEYS / 10)));
      assertThat(tenth.tableEntries()).isCloseTo(KEYS / 10, withinPercentage(2));
    }
  }

  private void assertCloseToAScan(KeyRange range, Predicate<Entry> counted) {
    long keys = 0;
    long bytes = 0;
    try (var snapshot = shard.snapshot();
        var cursor = snapshot.scan(range, Direction.FORWARD, NOW_MS)) {
      while (cursor.next()) {
        if (counted.test(cursor.current())) {
          keys++;
          bytes += cursor.key().length() + cursor.value().length();
        }
      }
    }
    var estimate = estimate(range, counted, BLOCKS);
    assertThat(estimate.keys()).isCloseTo(keys, withinPercentage(10));
    assertThat(estimate.bytes()).isCloseTo(bytes, withinPercentage(10));
  }

  private RangeEstimator.Estimate estimate(KeyRange range, Predicate<Entry> counted, int blocks) {
    try (var snapshot = shard.snapshot()) {
      return snapshot.estimator(range).estimate(counted, NOW_MS, blocks);
    }
  }

  private void flush(int writes, IntFunction<WriteBatch> write) {
    for (int i = 0; i < writes; i++) {
      shard.write(write.apply(i));
    }
    shard.flush(Bytes.EMPTY);
  }

  private WriteBatch put(String prefix, int number, int valueBytes) {
    return new WriteBatch().put(key(prefix, number), value(valueBytes));
  }

  private Bytes value(int length) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    return Bytes.wrap(value);
  }

  private static Bytes key(String prefix, int number) {
    return Bytes.utf8(prefix + (100_000 + number));
  }
}
