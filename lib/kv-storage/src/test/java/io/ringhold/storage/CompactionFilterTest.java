package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.MemoryFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CompactionFilterTest {
  private static final EngineOptions OPTIONS =
      new EngineOptions(1 << 20, 8 << 20, 1 << 20, 100, 700, 4, 1 << 20, Duration.ofMillis(1));

  private static final Bytes ALL = Bytes.utf8("all");
  private static final Bytes EVEN = Bytes.utf8("even");

  /// Keeps the keys that end with an even digit as soon as a flush with [#EVEN] is durable.
  private static final CompactionFilter KEPT =
      attachment ->
          entry -> {
            byte[] key = entry.copyOfKey();
            return !attachment.equals(EVEN) || key[key.length - 1] % 2 == 0;
          };

  private final BackgroundInTurns background = new BackgroundInTurns(new Random(1));
  private long index;

  private Engine engine() {
    return Engine.open(
        new MemoryFileSystem(), Path.of("/data"), OPTIONS, EngineListener.NONE, () -> background);
  }

  @Test
  void mergesLeaveOutWhatNobodyKeeps() {
    try (Engine engine = engine()) {
      Shard shard = engine.openShard("s", KEPT);
      fill(shard, ALL);
      assertThat(shard.get(Bytes.utf8("key-11"))).isNotNull();
      fill(shard, EVEN);
      assertThat(shard.get(Bytes.utf8("key-11"))).isNull();
      assertThat(shard.get(Bytes.utf8("key-12"))).isNotNull();
    }
  }

  /// Nobody writes to the shard any more, and its disk space comes back all the same.
  @Test
  void tablesWithOtherKeysAreMergedByThemselves() {
    try (Engine engine = engine()) {
      Shard shard = engine.openShard("s", KEPT);
      fill(shard, ALL);
      long before = shard.bytesOf(KEPT.of(ALL)).orElseThrow();
      assertThat(shard.bytesOf(KEPT.of(EVEN))).isEmpty();
      shard.flush(EVEN);
      background.runAll();
      assertThat(shard.bytesOf(KEPT.of(EVEN)).orElseThrow()).isLessThan(before);
      assertThat(shard.get(Bytes.utf8("key-11"))).isNull();
      assertThat(shard.get(Bytes.utf8("key-12"))).isNotNull();
    }
  }

  /// As many flushes as make a merge.
  private void fill(Shard shard, Bytes attachment) {
    for (int flush = 0; flush < 4; flush++) {
      var batch = new WriteBatch();
      for (int i = 10; i < 20; i++) {
        batch.put(Bytes.utf8("key-" + i), Bytes.utf8("value"), Versioned.NEVER);
      }
      shard.write(batch);
      shard.advance(new LogPosition(1, ++index, 1));
      shard.flush(attachment);
      background.runAll();
    }
  }
}
