package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.ring.Arc;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.shard.StorageKeys;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.Snapshot;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ReplicaBackupTest {
  private static final String TABLE = "000001.sst";

  @TempDir private Path root;
  private final List<StorageException> failures = new CopyOnWriteArrayList<>();
  private Engine engine;
  private Shard shard;
  private CheckpointProvider checkpoints;
  private String id;
  private ReplicaBackup backup;

  @BeforeEach
  void openABackupOfOneTable() throws IOException {
    var listener =
        new EngineListener() {
          @Override
          public void failed(String shard, StorageException cause) {
            failures.add(cause);
          }
        };
    engine =
        Engine.open(
            new DiskFileSystem(), root.resolve("shards"), EngineOptions.defaults(), listener);
    shard = engine.openShard("s");
    writeTable();
    checkpoints =
        new CheckpointProvider(
            root.resolve("checkpoints"),
            new TransferRateLimiter(() -> 0, Time.SYSTEM),
            new CopySpace(() -> Long.MAX_VALUE, () -> 0),
            (_, _) -> false,
            System::nanoTime,
            CheckpointProvider.Maker.HONEST);
    id = checkpoints.openForBackup(shard, () -> {}, "backup");
    try (Snapshot snapshot = shard.snapshot()) {
      var digest = new BackupDigest(snapshot, Arc.ALL, 0);
      backup = new ReplicaBackup(0, shard, checkpoints, id, digest, failures::add);
    }
  }

  @AfterEach
  void close() {
    checkpoints.close();
    engine.close();
  }

  @Test
  void itPinsOnlyWhatTheStoreNoLongerHas() throws IOException {
    assertThat(backup.pinned().tableBytes()).isEmpty();
    replaceTable();
    assertThat(backup.pinned().tableBytes().values()).containsExactly(Files.size(table()));
  }

  @Test
  void itPinsAllTablesOfADroppedStore() {
    engine.dropShard("s");
    assertThat(backup.pinned().tableBytes()).hasSize(1);
  }

  /// The digest's cursor is open, and the receiver of the table has not taken its first piece.
  @Test
  @EnabledOnOs(OS.LINUX)
  void itsEndFreesTheSpaceAtOnceAndEveryCallSaysWhy() throws IOException {
    assertThat(backup.hashPiece(0)).isPositive();
    replaceTable();
    assertThatThrownBy(() ->
            checkpoints.readUnthrottled(
                id,
                TABLE,
                _ -> {
                  assertThat(table()).exists();
                  assertThat(openHandlesOfTable()).hasSize(2);
                  backup.end("the reason");
                  assertThat(table()).doesNotExist();
                  assertThat(root.resolve("checkpoints")).isEmptyDirectory();
                  assertThat(openHandlesOfTable()).isEmpty();
                }))
        .hasMessage("the reason");
    assertThatThrownBy(backup::keep).hasMessage("the reason");
    assertThatThrownBy(() -> backup.hashPiece(0)).hasMessage("the reason");
    assertThat(failures).isEmpty();
  }

  @Test
  void theDigestOfAnIntactTableIsComplete() throws IOException {
    hashAll();
    assertThat(backup.digest().length()).isPositive();
    assertThat(failures).isEmpty();
  }

  @Test
  void damageThatTheDigestMeetsFailsTheStore() throws IOException {
    damageTable();
    assertThatThrownBy(this::hashAll)
        .hasMessageContainingAll("is damaged", "The replica is closed");
    assertThat(failures).singleElement().isInstanceOf(StorageException.Corruption.class);
    assertThatThrownBy(this::hashAll).hasMessageContaining("is damaged");
  }

  @Test
  void damageInAReplacedTableEndsOnlyTheBackup() throws IOException {
    replaceTable();
    damageTable();
    assertThatThrownBy(this::hashAll).hasMessageContainingAll("is damaged", "stays in service");
    assertThat(failures).isEmpty();
  }

  private void writeTable() {
    var random = new Random(1);
    for (int key = 0; key < 4; key++) {
      byte[] value = new byte[150_000];
      random.nextBytes(value);
      shard.write(
          new WriteBatch()
              .put(StorageKeys.prefix(1).concat(StorageKeys.prefix(key)), Bytes.wrap(value)));
    }
    shard.flush(Bytes.EMPTY);
  }

  private void replaceTable() {
    for (int i = 1; i < EngineOptions.defaults().levelZeroTablesMax(); i++) {
      writeTable();
    }
    await().until(() -> shard.stats().compactions() > 0);
  }

  private Path table() {
    return root.resolve("shards/s").resolve(TABLE);
  }

  private void damageTable() throws IOException {
    byte[] bytes = Files.readAllBytes(table());
    bytes[bytes.length / 3] ^= 1;
    Files.write(table(), bytes);
  }

  private void hashAll() throws IOException {
    while (backup.hashPiece(0) > 0) {}
  }

  private List<String> openHandlesOfTable() throws IOException {
    List<String> open = new ArrayList<>();
    for (Path handle : DirectoryTrees.children(Path.of("/proc/self/fd"))) {
      try {
        String file = Files.readSymbolicLink(handle).toString();
        if (file.startsWith(root.toRealPath() + "/") && file.contains(TABLE)) {
          open.add(file);
        }
      } catch (NoSuchFileException _) {
        // The handle was closed after the listing.
      }
    }
    return open;
  }
}
