package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.Shard;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damage leaves a node neither in a backup nor in a copy, and fails the store that has it.
class DamagedCheckpointTest {
  private static final String TABLE = "000001.sst";

  @TempDir private Path root;
  private final List<StorageException> failures = new CopyOnWriteArrayList<>();
  private Engine engine;
  private Shard shard;
  private CheckpointProvider checkpoints;

  @BeforeEach
  void writeOneTable() throws IOException {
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
  }

  @AfterEach
  void close() {
    checkpoints.close();
    engine.close();
  }

  @Test
  void intactFilesAreSentAsTheyAre() throws Exception {
    String id = openForBackup();
    for (Checkpoint.File file : checkpoints.use(id).files()) {
      var sent = new ByteArrayOutputStream();
      checkpoints.readUnthrottled(id, file.name(), sent::write);
      assertThat(inCheckpoint(file.name())).hasBinaryContent(sent.toByteArray());
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void aDamagedTableIsNotSentToABackupAndFailsTheStore() throws Exception {
    String id = openForBackup();
    flipFirstByte(inCheckpoint(TABLE));
    assertNotSent(id, TABLE, "The replica is closed");
    assertStoreIsDamaged();
    assertThatThrownBy(() -> checkpoints.use(id)).hasMessageContaining(TABLE + " is damaged");
  }

  /// A receiver would accept the table, because the checksum would be that of the damaged bytes.
  @Test
  void aDamagedTableIsNotOfferedToAnotherNode() throws Exception {
    flipFirstByte(inStore());
    String id = checkpoints.open("s", new UUID(1, 2), shard, () -> {}, "reader");
    Checkpoint.File table = checkpoints.use(id).files().getFirst();
    assertThatThrownBy(() -> checkpoints.describe(id, table)).hasMessageContaining("is damaged");
    assertStoreIsDamaged();
  }

  @Test
  void aTableThatIsCutBeforeTheCheckpointFailsTheStore() throws Exception {
    Files.write(inStore(), new byte[10]);
    assertThatThrownBy(this::openForBackup).hasMessageContaining("The replica is closed");
    assertStoreIsDamaged();
  }

  @Test
  void aMissingTableFailsTheStore() throws Exception {
    Files.delete(inStore());
    assertThatThrownBy(this::openForBackup).hasMessageContaining("The replica is closed");
    assertThat(failures).hasSize(1);
  }

  @Test
  void aDamagedTableThatTheStoreNoLongerHasDoesNotFailIt() throws Exception {
    String id = openForBackup();
    for (int i = 0; i < EngineOptions.defaults().levelZeroTablesMax(); i++) {
      writeTable();
    }
    await().until(() -> !Files.exists(inStore()));
    flipFirstByte(inCheckpoint(TABLE));
    assertNotSent(id, TABLE, "The replica stays in service");
    assertThat(failures).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"MANIFEST-000001", "CURRENT"})
  void aDamagedManifestIsNotSentAndDoesNotFailTheStore(String name) throws Exception {
    String id = openForBackup();
    flipFirstByte(inCheckpoint(name));
    assertNotSent(id, name, "The replica stays in service");
    assertThat(failures).isEmpty();
  }

  @Test
  void anEmptiedManifestIsNotSent() throws Exception {
    String id = openForBackup();
    Files.write(inCheckpoint("CURRENT"), new byte[0]);
    assertNotSent(id, "CURRENT", "The replica stays in service");
  }

  private void writeTable() {
    shard.write(new WriteBatch().put(Bytes.utf8("key"), Bytes.utf8("value")));
    shard.flush(Bytes.EMPTY);
  }

  private String openForBackup() throws IOException {
    return checkpoints.openForBackup(shard, () -> {}, "backup");
  }

  private Path inStore() {
    return root.resolve("shards/s").resolve(TABLE);
  }

  private Path inCheckpoint(String name) throws IOException {
    return DirectoryTrees.children(root.resolve("checkpoints")).getFirst().resolve(name);
  }

  private static void flipFirstByte(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[0] ^= 1;
    Files.write(file, bytes);
  }

  private void assertNotSent(String id, String file, String consequence) {
    assertThatThrownBy(() -> checkpoints.readUnthrottled(id, file, _ -> fail("a piece was sent")))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(file + " is damaged", consequence);
    assertThat(root.resolve("checkpoints")).isEmptyDirectory();
  }

  private void assertStoreIsDamaged() {
    assertThat(failures).singleElement().isInstanceOf(StorageException.Corruption.class);
    assertThat(root.resolve("checkpoints")).isEmptyDirectory();
  }
}
