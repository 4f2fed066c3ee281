package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ringhold.bytes.Bytes;
import io.ringhold.server.disk.DirectoryTrees;
import io.ringhold.storage.CheckpointEdits;
import io.ringhold.storage.CheckpointWriter;
import io.ringhold.storage.Engine;
import io.ringhold.storage.EngineListener;
import io.ringhold.storage.EngineOptions;
import io.ringhold.storage.LogPosition;
import io.ringhold.storage.Shard;
import io.ringhold.storage.StorageException;
import io.ringhold.storage.entry.Entry;
import io.ringhold.storage.io.DiskFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

public class RestoreUploadsTest {
  @TempDir Path root;

  /// Sends a checkpoint with the one key `restored`, and does not seal it.
  public static void send(Path scratch, long reserved, long version, List<RestoreUploads> to)
      throws IOException {
    CheckpointWriter.Output sending =
        file -> {
          for (RestoreUploads uploads : to) {
            uploads.write(
                reserved, file.getFileName().toString(), piece(0, Files.readAllBytes(file), true));
          }
        };
    try (var writer =
        new CheckpointWriter(
            new DiskFileSystem(),
            Files.createTempDirectory(scratch, "tables"),
            EngineOptions.defaults(),
            sending)) {
      byte[] key = Bytes.utf8("restored").array();
      var entry = new Entry();
      entry.at(Entry.put(version), key, 0, key.length, key, 0, key.length);
      writer.add(entry);
      writer.finish();
    }
  }

  private static UploadChunk piece(long offset, byte[] bytes, boolean isLast) {
    var checksum = new CRC32C();
    checksum.update(bytes);
    return new UploadChunk(offset, ByteString.copyFrom(bytes), (int) checksum.getValue(), isLast);
  }

  /// Only whole blocks at the border of a block can bypass the page cache.
  @ParameterizedTest
  @ValueSource(ints = {1, 4096, 4097, (1 << 20) + 1, 3 << 20})
  void piecesOfAnySizeMakeTheFileAlsoWhenTheyComeAgain(int bytes) throws IOException {
    var uploads = new RestoreUploads(root);
    byte[] content = new byte[2 * bytes + 5];
    new Random(bytes).nextBytes(content);
    for (int at : new int[] {0, bytes, 0, bytes}) {
      uploads.write(8, "t", piece(at, Arrays.copyOfRange(content, at, at + bytes), false));
    }
    assertThat(root.resolve("8.part/t")).doesNotExist();

    byte[] rest = Arrays.copyOfRange(content, 2 * bytes, content.length);
    uploads.write(8, "t", piece(2L * bytes, rest, true));

    assertThat(Files.readAllBytes(root.resolve("8.part/t"))).isEqualTo(content);
  }

  @Test
  void aDamagedCopyOfAPieceOverwritesNothing() throws IOException {
    Path file = root.resolve("t");
    byte[] block = new byte[4096];
    UploadChunk sound = piece(0, block, false);
    sound.addTo(file);
    var damaged =
        new UploadChunk(0, ByteString.copyFromUtf8("x".repeat(4096)), sound.checksum(), false);

    assertThatThrownBy(() -> damaged.addTo(file)).hasMessageContaining("damaged");
    assertThat(file).hasBinaryContent(block);
  }

  @Test
  void aDamagedPieceLeavesNoFileThatALaterOneCouldComplete() throws IOException {
    var uploads = new RestoreUploads(root);
    byte[] block = new byte[4096];
    uploads.write(8, "t", piece(0, block, false));
    var damaged = new UploadChunk(4096, ByteString.copyFrom(block), 1, false);

    assertThatThrownBy(() -> uploads.write(8, "t", damaged)).hasMessageContaining("damaged");
    assertThatThrownBy(() -> uploads.write(8, "t", piece(8192, block, true)))
        .hasMessageContaining("lacks the piece");
    assertThat(root.resolve("8.part")).isEmptyDirectory();
  }

  @Test
  void aFileCannotBeContinuedAfterARestart() throws IOException {
    var uploads = new RestoreUploads(root.resolve("uploads"));
    byte[] block = new byte[4096];
    uploads.write(8, "whole", piece(0, block, true));
    uploads.write(8, "t", piece(0, block, false));
    Files.createFile(uploads.root().resolve(".DS_Store"));
    try (var engine = engine()) {
      uploads.finish(engine, "shard");
    }

    assertThatThrownBy(() -> uploads.write(8, "t", piece(4096, block, true)))
        .hasMessageContaining("lacks the piece");
    assertThat(uploads.root().resolve("8.part/whole")).hasBinaryContent(block);
  }

  private Engine engine() {
    return Engine.open(
        new DiskFileSystem(),
        root.resolve("shards"),
        EngineOptions.defaults(),
        EngineListener.NONE);
  }

  @Test
  void onlyAWholeUploadWithHigherVersionsIsSealed() throws IOException {
    var uploads = new RestoreUploads(root.resolve("uploads"));
    send(root, 7, 7, List.of(uploads));
    assertThatThrownBy(() -> uploads.seal(7)).hasMessageContaining("no version above 7");

    send(root, 8, 9, List.of(uploads));
    Path table = uploads.root().resolve("8.part/000001.sst");
    Files.delete(table);
    assertThatThrownBy(() -> uploads.write(8, "../x", piece(0, new byte[1], true)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> uploads.seal(8)).isInstanceOf(StorageException.Corruption.class);
    assertThat(List.of(7L, 8L)).noneMatch(uploads::has);

    uploads.dropBefore(8);
    assertThat(DirectoryTrees.children(uploads.root())).containsExactly(table.getParent());
    uploads.giveUp(8);
    assertThat(uploads.root()).isEmptyDirectory();
  }

  @Test
  void aCommitThatWasCutShortAtAnyStepIsFinished() throws IOException {
    var uploads = new RestoreUploads(root.resolve("uploads"));
    var position = new LogPosition(2, 30, 1_000);
    Bytes attachment = Bytes.utf8("fence and sessions");
    send(root, 1, 50, List.of(uploads));
    uploads.seal(1);
    uploads.giveUp(1);
    try (var engine = engine()) {
      new CheckpointEdits(new DiskFileSystem(), uploads.root().resolve("1"))
          .placeAt(position, attachment);
      uploads.finish(engine, "shard");
      assertThat(engine.shardExists("shard")).as("before the commit").isFalse();

      uploads.commit(1, position, attachment);
      uploads.dropBefore(Long.MAX_VALUE);
      uploads.finish(engine, "shard");
      uploads.finish(engine, "shard");

      Shard store = engine.openShard("shard");
      assertThat(store.durable()).isEqualTo(position);
      assertThat(store.attachment()).isEqualTo(attachment);
      assertThat(store.lastSequence()).isEqualTo(50);
      assertThat(store.get(Bytes.utf8("restored"))).isNotNull();
    }
  }
}
