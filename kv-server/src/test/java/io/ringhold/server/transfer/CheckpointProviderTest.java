package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.server.time.Time;
import io.ringhold.storage.Checkpoint;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.WriteBatch;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointProviderTest {
  private static final UUID GROUP = new UUID(1, 2);
  private static final long RESERVE_BYTES = 100;

  @TempDir private Path root;
  private volatile Duration now = Duration.ofDays(-1);
  private volatile long freeBytes = RESERVE_BYTES;
  private volatile boolean isLogCut;
  private Engine engine;
  private Shard shard;
  private CheckpointProvider checkpoints;
  private String id;

  @BeforeEach
  void openOneCheckpoint() throws IOException {
    engine =
        Engine.open(
            new DiskFileSystem(),
            root.resolve("shards"),
            EngineOptions.defaults(),
            EngineListener.NONE);
    shard = engine.openShard("s");
    shard.write(new WriteBatch().put(Bytes.utf8("key"), Bytes.utf8("value")));
    shard.advance(new LogPosition(1, 10, 0));
    checkpoints = start();
    id = checkpoints.open("s", GROUP, shard, () -> shard.flush(shard.attachment()), "reader");
  }

  @AfterEach
  void close() {
    checkpoints.close();
    engine.close();
  }

  @Test
  void itOutlastsARestartWithItsHoldButThatOfABackupDoesNot() throws Exception {
    Checkpoint before = checkpoints.use(id);
    var _ = checkpoints.openForBackup(shard, () -> {}, "backup");
    restart();
    assertKept();
    assertThat(checkpoints.existing("s", 10, "reader")).isEqualTo(id);
    assertThat(checkpoints.use(id)).isEqualTo(before);
  }

  @Test
  void oneWhoseFileHasChangedIsDeleted() throws Exception {
    Checkpoint.File file = checkpoints.use(id).files().getFirst();
    var _ = checkpoints.describe(id, file);
    Path directory = DirectoryTrees.children(root.resolve("checkpoints")).getFirst();
    Files.delete(directory.resolve(file.name()));
    Files.writeString(directory.resolve(file.name()), "damaged");

    assertThatThrownBy(() -> checkpoints.read(id, file.name(), _ -> {}))
        .hasMessageContaining("is damaged");
    assertGone();
  }

  @Test
  void oneWhoseFileCannotBeReadIsDeleted() throws Exception {
    Checkpoint.File file = checkpoints.use(id).files().getFirst();
    Files.delete(
        DirectoryTrees.children(root.resolve("checkpoints")).getFirst().resolve(file.name()));

    assertThatThrownBy(() -> checkpoints.describe(id, file)).isInstanceOf(IOException.class);
    assertGone();
  }

  @Test
  void aTornOneIsDeletedAtTheStart() throws Exception {
    Path directory = DirectoryTrees.children(root.resolve("checkpoints")).getFirst();
    Files.delete(directory.resolve(checkpoints.use(id).files().getFirst().name()));
    restart();
    assertGone();
  }

  @Test
  void aStartOnAFullDiskDeletesIt() throws Exception {
    freeBytes = RESERVE_BYTES - 1;
    restart();
    assertGone();
  }

  @Test
  void itGoesWhenItsStoreOpensInAnotherGroup() throws Exception {
    restart();
    checkpoints.dropOtherGroups("s", GROUP);
    assertKept();
    checkpoints.dropOtherGroups("s", new UUID(3, 4));
    assertGone();
  }

  @Test
  void itWaitsTenMinutesForItsOwnReader() throws Exception {
    sweepAfter(Duration.ofMinutes(9));
    assertKept();
    assertThat(checkpoints.existing("s", 0, "a new reader")).isNull();
    sweepAfter(Duration.ofMinutes(2));
    assertGone();
  }

  @Test
  void anIdleOneGoesWhenTheLogNoLongerReachesIt() throws Exception {
    isLogCut = true;
    assertGoesOnceIdle();
  }

  @Test
  void anIdleOneGoesWhenTheDiskIsShortOfRoom() throws Exception {
    freeBytes = RESERVE_BYTES - 1;
    assertGoesOnceIdle();
  }

  @Test
  void aReaderThatGivesUpLeavesNoHold() {
    checkpoints.close(id, "reader");
    assertGone();
  }

  @Test
  void aReaderThatHasAllFilesLeavesAHoldForAMinute() throws Exception {
    for (Checkpoint.File file : checkpoints.use(id).files()) {
      checkpoints.read(id, file.name(), _ -> {});
    }
    checkpoints.close(id, "reader");
    assertThat(root.resolve("checkpoints")).isEmptyDirectory();
    assertThat(checkpoints.holds("s")).extracting(LogHold::index).containsExactly(10L);
    sweepAfter(Duration.ofSeconds(61));
    assertGone();
  }

  private void assertGoesOnceIdle() throws IOException {
    sweepAfter(Duration.ofSeconds(59));
    assertKept();
    sweepAfter(Duration.ofSeconds(2));
    assertGone();
  }

  private void assertKept() throws IOException {
    assertThat(checkpoints.holds("s")).containsExactly(new LogHold(10, null));
    assertThat(DirectoryTrees.children(root.resolve("checkpoints"))).hasSize(1);
  }

  private void assertGone() {
    assertThat(checkpoints.holds("s")).isEmpty();
    assertThat(root.resolve("checkpoints")).isEmptyDirectory();
  }

  private void sweepAfter(Duration time) {
    now = now.plus(time);
    checkpoints.sweep();
  }

  private void restart() throws IOException {
    checkpoints.close();
    checkpoints = start();
  }

  private CheckpointProvider start() throws IOException {
    return new CheckpointProvider(
        root.resolve("checkpoints"),
        new TransferRateLimiter(() -> 0, Time.SYSTEM),
        new CopySpace(() -> freeBytes, () -> RESERVE_BYTES),
        (_, _) -> isLogCut,
        () -> now.toNanos(),
        CheckpointProvider.Maker.HONEST);
  }
}
