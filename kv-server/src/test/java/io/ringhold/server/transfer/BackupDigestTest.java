package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.storage.Cursor;
import io.ringhold.storage.Direction;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StateDigest;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.io.DiskFileSystem;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDigestTest {
  private Engine engine;
  private Shard shard;

  private record Read(Bytes digest, long bytes) {}

  @BeforeEach
  void open(@TempDir Path root) {
    engine = Engine.open(new DiskFileSystem(), root, EngineOptions.defaults(), EngineListener.NONE);
    shard = engine.openShard("s");
  }

  @AfterEach
  void close() {
    engine.close();
  }

  private static Bytes key(int number) {
    return StorageKeys.prefix(1).concat(StorageKeys.prefix(number));
  }

  /// Of 100,000 bytes.
  private void put(int number) {
    shard.write(new WriteBatch().put(key(number), Bytes.wrap(new byte[99_992])));
  }

  private BackupDigest digest() {
    try (Snapshot snapshot = shard.snapshot()) {
      return new BackupDigest(snapshot, Arc.ALL, 0);
    }
  }

  private Read after(long version) {
    try (var digest = digest()) {
      digest.beginAfter(version);
      long bytes = 0;
      while (digest.result().length() == 0) {
        bytes += digest.readPiece();
      }
      return new Read(digest.result(), bytes);
    }
  }

  private Bytes fromAllTables(long version) {
    var digest = new StateDigest();
    try (Snapshot snapshot = shard.snapshot();
        Cursor cursor = snapshot.scan(StorageKeys.DATA, Direction.FORWARD)) {
      while (cursor.next()) {
        if (cursor.version() > version) {
          digest.add(cursor);
        }
      }
    }
    return digest.result();
  }

  @Test
  void afterEachVersionItIsWhatAScanOfAllTablesGives() {
    var random = new Random(1);
    for (int i = 1; i <= 130; i++) {
      Bytes key = key(random.nextInt(50));
      shard.write(i % 3 == 0 ? new WriteBatch().delete(key) : new WriteBatch().put(key, key(i)));
      if (i % 20 == 0) {
        shard.flush(Bytes.EMPTY);
      }
    }
    for (long version = 0; version <= shard.lastSequence(); version++) {
      assertThat(after(version).digest()).as("%d", version).isEqualTo(fromAllTables(version));
    }
  }

  @Test
  void itReadsNoTableWithoutANewerWrite() {
    put(1);
    put(2);
    shard.flush(Bytes.EMPTY);
    put(3);
    shard.flush(Bytes.EMPTY);
    assertThat(after(1).bytes()).isEqualTo(300_000);
    assertThat(after(2).bytes()).isEqualTo(100_000);
    assertThat(after(3).bytes()).isZero();
  }

  @Test
  void itKeepsTheUnflushedWritesBeforeItButNotTheMemtableThatLaterOnesFill() {
    put(1);
    shard.flush(Bytes.EMPTY);
    shard.write(new WriteBatch().delete(key(1)).put(key(2), key(2), 5_000));
    Bytes expected = fromAllTables(0);
    try (Snapshot shared = shard.snapshot();
        BackupDigest digest = digest()) {
      put(3);
      assertThat(Snapshot.memtableBytes(Stream.of(shared))).isGreaterThan(100_000);
      assertThat(Snapshot.memtableBytes(Stream.ofNullable(digest.snapshot()))).isLessThan(1_000);
      digest.beginAfter(0);
      assertThat(digest.readPiece()).isPositive();
      assertThat(digest.result()).isEqualTo(expected);
    }
  }

  @Test
  void itLeavesTheBlockCacheToClients() {
    put(1);
    shard.flush(Bytes.EMPTY);
    Bytes digest = after(0).digest();
    assertThat(engine.stats().cacheBytes()).isZero();
    assertThat(fromAllTables(0)).isEqualTo(digest);
    assertThat(engine.stats().cacheBytes()).isPositive();
  }

  @Test
  void oneThatIsClosedHalfwayHasNoResult() {
    put(1);
    put(2);
    put(3);
    BackupDigest digest = digest();
    digest.beginAfter(0);
    assertThat(digest.readPiece()).isEqualTo(200_000);
    digest.close();
    assertThat(digest.readPiece()).isZero();
    assertThat(digest.result()).isEqualTo(Bytes.EMPTY);
  }
}
