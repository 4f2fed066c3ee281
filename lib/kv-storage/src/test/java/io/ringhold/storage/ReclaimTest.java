package io.ringhold.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.storage.io.MemoryFileSystem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A disk that has room for a few tables, but not for a merge.
@Tag("slow")
class ReclaimTest {
  private static final int KEYS = 200;
  private static final int VALUE_BYTES = 300;
  private static final Path CHECKPOINT = Model.ROOT.resolve("checkpoint");

  private final MemoryFileSystem files = new MemoryFileSystem();
  private final BackgroundInTurns background = new BackgroundInTurns(new Random(1));
  private final Engine engine =
      Engine.open(files, Model.ROOT, Model.TINY, EngineListener.NONE, () -> background);
  private final Shard shard = engine.openShard("s");

  @BeforeEach
  void fill() {
    var random = new Random(1);
    for (int i = 0; i < KEYS; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      shard.write(
          new WriteBatch().put(key(i), Bytes.wrap(value), i % 4 == 0 ? 1_000 : Versioned.NEVER));
    }
    flushAt(0);
    background.runAll();
    files.setFreeBytes(Model.TINY.memtableBudgetBytes() - 1);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void deletedReplacedAndExpiredValuesGoAndTheOthersStay() {
    long before = bytes();
    for (int i = 0; i < KEYS; i += 4) {
      shard.write(new WriteBatch().delete(key(i + 1)).put(key(i + 2), Bytes.EMPTY));
    }
    flushAt(1_000);
    work();
    assertThat(bytes()).as("with merges alone").isGreaterThan(before);

    // A table that changes its level during a pass is left to the next one.
    for (int pass = 0; pass < 3; pass++) {
      shard.reclaim();
      work();
    }

    assertThat(bytes()).isLessThan(before / 2);
    for (int i = 0; i < KEYS; i += 4) {
      assertThat(IntStream.range(i, i + 4).map(this::length))
          .containsExactly(-1, -1, 0, VALUE_BYTES);
    }
    long written = shard.stats().compactions();
    shard.reclaim();
    work();
    assertThat(shard.stats().compactions()).as("clean tables stay as they are").isEqualTo(written);
  }

  @Test
  void deletesOfAbsentKeysLeaveNothing() {
    long before = bytes();
    IntStream.range(0, KEYS).forEach(i -> shard.write(new WriteBatch().delete(key(i).next())));
    flushAt(0);
    shard.reclaim();
    work();
    assertThat(bytes()).isEqualTo(before);
  }

  @Test
  void whileASnapshotHoldsTheTablesTheLastRoomIsNotSpentAndNoValueReturns() throws IOException {
    try (var _ = shard.snapshot()) {
      for (int i = 0; i < KEYS; i += 3) {
        shard.write(new WriteBatch().delete(key(i)));
      }
      flushAt(0);
      work();
      long free = files.usableBytes(Model.ROOT);
      shard.reclaim();
      work();

      assertThat(free - files.usableBytes(Model.ROOT)).isLessThan(KEYS * VALUE_BYTES / 4);
      for (int i = 0; i < KEYS; i += 3) {
        assertThat(shard.get(key(i))).isNull();
      }
    }
  }

  @Test
  void theTablesOfACheckpointAreRewrittenOnlyAfterItIsDeleted() throws IOException {
    expireOneOfManySmallValues();
    shard.checkpoint(CHECKPOINT);
    assertThat(rewritesOfAPass()).isZero();
    ShardFiles.deleteTree(files, CHECKPOINT);
    assertThat(rewritesOfAPass()).isPositive();
  }

  @Test
  void theDeadBytesThatACheckpointKeepsAreCounted() throws IOException {
    expireOneOfManySmallValues();
    shard.checkpoint(CHECKPOINT);
    var _ = rewritesOfAPass();
    long dead = shard.deadBytesInCheckpoints();
    assertThat(dead).isPositive();
    var _ = rewritesOfAPass();
    assertThat(shard.deadBytesInCheckpoints()).isEqualTo(dead);

    ShardFiles.deleteTree(files, CHECKPOINT);
    var _ = rewritesOfAPass();
    shard.checkpoint(CHECKPOINT);
    var _ = rewritesOfAPass();
    assertThat(shard.deadBytesInCheckpoints()).isZero();
  }

  /// Level 0 is rewritten as a whole, so a new table there would take the linked ones along.
  @Test
  void theLastRoomIsNotSpentOnALevelZeroThatACheckpointLinksInPart() throws IOException {
    shard.write(new WriteBatch().put(key(0), key(0)).put(key(KEYS - 1), key(1)));
    flushAt(0);
    shard.checkpoint(CHECKPOINT);
    shard.write(new WriteBatch().delete(key(0)));
    flushAt(0);
    work();
    assertThat(rewritesOfAPass()).isZero();
    ShardFiles.deleteTree(files, CHECKPOINT);
    assertThat(rewritesOfAPass()).isPositive();
  }

  @Test
  void tablesThatAreNewerThanACheckpointAreRewritten() {
    files.setFreeBytes(1 << 30);
    shard.checkpoint(CHECKPOINT);
    expireOneOfManySmallValues();
    assertThat(rewritesOfAPass()).isPositive();
  }

  @Test
  void afterAPassThatFreedLittleOnlyALargeDeleteIsFreedAtOnce() {
    expireOneOfManySmallValues();
    assertThat(rewritesOfAPass()).isPositive();
    flushAt(2);
    work();
    assertThat(rewritesOfAPass()).isZero();
    assertThat(IntStream.range(0, 60).mapToLong(_ -> rewritesOfAPass()).sum()).isOne();

    files.setFreeBytes(Model.TINY.memtableBudgetBytes() - 1);
    long before = bytes();
    for (int i = 0; i < KEYS; i += 2) {
      shard.write(new WriteBatch().delete(key(i)));
    }
    flushAt(2);
    work();
    assertThat(rewritesOfAPass()).isPositive();
    assertThat(bytes()).isLessThan(before * 3 / 4);
  }

  /// That starts no merge. A second value expires at 2 ms.
  private void expireOneOfManySmallValues() {
    files.setFreeBytes(1 << 30);
    var batch = new WriteBatch();
    for (int i = 0; i < 80; i++) {
      batch.put(key(KEYS + i), key(i), i == 31 || i == 32 ? i - 30 : Versioned.NEVER);
    }
    shard.write(batch);
    flushAt(0);
    work();
    flushAt(1);
    work();
  }

  private long rewritesOfAPass() {
    long before = shard.stats().compactions();
    shard.reclaim();
    work();
    return shard.stats().compactions() - before;
  }

  /// A merge that does not fit is tried for ever, so the work never runs out.
  private void work() {
    for (int round = 0; round < 2 * KEYS; round++) {
      background.round();
    }
  }

  private void flushAt(long nowMs) {
    shard.advance(new LogPosition(1, shard.applied().index() + 1, nowMs));
    shard.flush(Bytes.EMPTY);
  }

  private int length(int key) {
    return shard.get(key(key)) instanceof Versioned found ? found.value().length() : -1;
  }

  private long bytes() {
    return shard.bytesOf(_ -> true).orElseThrow();
  }

  private static Bytes key(int number) {
    return Bytes.utf8("k" + (1_000 + number));
  }
}
