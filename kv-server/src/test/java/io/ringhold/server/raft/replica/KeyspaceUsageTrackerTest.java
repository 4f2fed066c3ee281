package io.ringhold.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import com.google.common.primitives.Ints;
import io.ringhold.bytes.Bytes;
import io.ringhold.bytes.KeyRange;
import io.ringhold.ring.Arc;
import io.ringhold.ring.Sharding;
import io.ringhold.server.cluster.KeyspaceSize;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyspaceUsageTrackerTest {
  private static final int KEYS = 5_000;

  private final Random random = new Random(1);
  private final Engine engine;
  private final Shard store;
  private final KeyspaceUsageTracker counts;
  private Arc arc = Arc.ALL;
  private Runnable duringScan = () -> {};
  private long nanos;
  private long nanosPerLook;
  private long nowMs = 1_000;
  private int scans;

  KeyspaceUsageTrackerTest(@TempDir Path root) {
    engine = Engine.open(new DiskFileSystem(), root, EngineOptions.defaults(), EngineListener.NONE);
    store = engine.openShard("shard");
    counts = new KeyspaceUsageTracker(store, this::snapshot, () -> nanos += nanosPerLook);
    store.beforeEachWrite(counts::beforeWrite);
    IntStream.range(0, KEYS).forEach(this::put);
  }

  @AfterEach
  void close() {
    engine.close();
  }

  @Test
  void writesAllOverTheKeyspaceAreCountedWithoutAScan() {
    assertThat(scansForAnExactCount()).isEqualTo(5);
    for (int i = 0; i < 500; i++) {
      put(random.nextInt(2 * KEYS));
      write(new WriteBatch().delete(key(random.nextInt(2 * KEYS))));
    }
    assertThat(scansForAnExactCount()).isZero();
  }

  @Test
  void anEstimateHasTheKeysAndBytesOfTheKeyspaceInItsArcOnly() {
    arc = new Arc(0, Long.MIN_VALUE);
    write(new WriteBatch().put(StorageKeys.prefix(2), Bytes.utf8("of another keyspace")));
    assertThat(counts.of(1, arc).estimate(256, nowMs).size()).isEqualTo(actual());
    store.flush(Bytes.EMPTY);
    assertThat(counts.of(1, arc).estimate(256, nowMs).size().keys())
        .isCloseTo(actual().keys(), withinPercentage(15));
  }

  @Test
  void aMillionKeysAreCheapToCountOnlyOnceTheyAreCounted() {
    assertThat(counts.of(1, arc).isCheap(nowMs)).isTrue();
    for (int i = 0; i <= 1_000_000; i++) {
      Bytes key = StorageKeys.prefix(1).concat(Bytes.wrap(Ints.toByteArray(i)));
      store.write(new WriteBatch().put(key, Bytes.EMPTY));
    }
    store.flush(Bytes.EMPTY);
    assertThat(counts.of(1, arc).isCheap(nowMs)).isFalse();
    assertThat(counts.of(2, arc).isCheap(nowMs)).isTrue();
    assertThat(counted().keys()).isEqualTo(1_000_001 + KEYS);
    assertThat(counts.of(1, arc).isCheap(nowMs)).isTrue();
  }

  @Test
  void aWriteThatTheCountsDoNotSeeIsCaught() {
    assertThat(counted()).isEqualTo(actual());
    store.beforeEachWrite(_ -> {});
    put(KEYS);
    assertThat(counted()).isNotEqualTo(actual());
  }

  @Test
  void onlyTheRangeOfAnExpiredValueIsReadAgain() {
    write(new WriteBatch().put(key(2_500), Bytes.EMPTY, nowMs + 1));
    assertThat(scansForAnExactCount()).isEqualTo(5);
    nowMs++;
    assertThat(scansForAnExactCount()).isEqualTo(1);
  }

  @Test
  void writesStopLookingUpOldValuesWhileThatIsSlow() {
    assertThat(scansForAnExactCount()).isEqualTo(5);
    nanosPerLook = Duration.ofMillis(100).toNanos();
    IntStream.range(0, 10).forEach(this::put);
    assertThat(scansForAnExactCount()).isEqualTo(1);
    nanos += Duration.ofSeconds(10).toNanos();
    put(0);
    assertThat(scansForAnExactCount()).isZero();
  }

  @Test
  void countsAreKeptOnlyWhileSomebodyAsks() {
    assertThat(scansForAnExactCount()).isEqualTo(5);
    for (int minutes : List.of(9, 9, 11)) {
      nanos += Duration.ofMinutes(minutes).toNanos();
      counts.forgetUnused();
      assertThat(scansForAnExactCount()).isEqualTo(minutes < 10 ? 0 : 5);
    }
  }

  @Test
  void rangesAreJoinedWhenThereAreTooManyToRemember() {
    // Each page ends where the one that was counted before begins.
    for (int from = KEYS; from >= 0; from -= 2) {
      var _ = counts.of(1, arc).page(key(from), nowMs);
    }
    assertThat(scansForAnExactCount()).isEqualTo(1);
    put(77);
    assertThat(scansForAnExactCount()).isZero();
  }

  @Test
  void countsStayExactThroughWritesDuringScansExpiriesClockJumpsAndASplit() {
    for (int round = 0; round < 100; round++) {
      arc = round < 70 ? Arc.ALL : Sharding.equal(2).arcOf(0);
      nowMs += random.nextInt(-2, 10);
      duringScan = this::writeAnything;
      var _ = counted();
      duringScan = () -> {};
      writeAnything();
      assertThat(counted()).as("round %d", round).isEqualTo(actual());
    }
  }

  private void writeAnything() {
    var batch = new WriteBatch();
    for (int i = 0; i < 3; i++) {
      Bytes key = key(random.nextInt(12) * 500);
      switch (random.nextInt(4)) {
        case 0 -> batch.delete(key);
        case 1 -> batch.put(key, value(), nowMs + random.nextInt(-5, 30));
        case 2 -> batch.put(StorageKeys.prefix(2).concat(key), value());
        default -> batch.put(key, value());
      }
    }
    write(batch);
  }

  private Snapshot snapshot() {
    scans++;
    duringScan.run();
    Snapshot snapshot = store.snapshot();
    duringScan.run();
    return snapshot;
  }

  private int scansForAnExactCount() {
    scans = 0;
    assertThat(counted()).isEqualTo(actual());
    return scans;
  }

  private KeyspaceSize counted() {
    KeyspaceCounter counter = counts.of(1, arc);
    RangeCount sum = counter.page(StorageKeys.prefix(1), nowMs);
    while (!counter.isLast(sum)) {
      sum = sum.then(counter.page(sum.to(), nowMs));
    }
    return sum.size();
  }

  private KeyspaceSize actual() {
    KeyspaceSize size = KeyspaceSize.NONE;
    try (Snapshot snapshot = store.snapshot();
        Cursor cursor =
            snapshot.scan(KeyRange.prefix(StorageKeys.prefix(1)), Direction.FORWARD, nowMs)) {
      while (cursor.next()) {
        if (StorageKeys.isIn(arc, cursor.key())) {
          size =
              size.plus(
                  new KeyspaceSize(
                      (long) StorageKeys.userKey(cursor.key()).length() + cursor.value().length(),
                      1));
        }
      }
    }
    return size;
  }

  private void put(int number) {
    write(new WriteBatch().put(key(number), value()));
  }

  private void write(WriteBatch batch) {
    var _ = store.write(batch);
  }

  private Bytes value() {
    return Bytes.wrap(new byte[random.nextInt(20)]);
  }

  private static Bytes key(int number) {
    return StorageKeys.prefix(1).concat(Bytes.utf8(Integer.toString(100_000 + number)));
  }
}
