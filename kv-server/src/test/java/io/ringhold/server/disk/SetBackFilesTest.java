package io.ringhold.server.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringhold.server.disk.DiskHistory.Mark;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SetBackFilesTest {
  private static final DiskRollbackMarker NOTE =
      new DiskRollbackMarker("node-2", 7, "0b77c6f2a9d41e38");

  @TempDir Path root;

  private DataDirectory open() throws StartRefused {
    return DataDirectory.open(root, "local", "node-1");
  }

  private void setBack() throws Exception {
    open().close();
    Files.createDirectories(root.resolve("raft/group"));
    NOTE.write(root);
  }

  @Test
  void theFormatsStay() throws Exception {
    ChecksummedFile.write(
        root.resolve("marks"), List.of("ringhold marks 1", "horizon=3", "run=5 2", "peer=9 4 ab"));
    DiskMarks marks = DiskMarks.under(root, InstantSource.system(), new Random(1));
    NOTE.write(root);

    assertThat(marks.history()).isEqualTo(new DiskHistory(3, List.of(new Mark(5, 2))));
    assertThat(marks.lastOf("ab")).contains(new Mark(9, 4));
    assertThat(ChecksummedFile.read(root.resolve("set-back")))
        .containsExactly(
            "ringhold set-back 1", "witness=node-2", "lost-run=7", "next-store=0b77c6f2a9d41e38");
  }

  @Test
  void theFilesStayUntilTheDiskIsReplaced() throws Exception {
    setBack();
    try (var data = open()) {
      assertThat(root.resolve("raft/group")).exists();
      assertThat(DiskRollbackMarker.read(root)).contains(NOTE);

      data.eraseAs(NOTE);

      assertThat(data.storeId()).isEqualTo(NOTE.nextStoreId());
      assertThat(root.toFile().list()).containsOnly("identity", "lock");
    }
  }

  @Test
  void erasingGoesOnAfterACrash() throws Exception {
    setBack();
    ChecksummedFile.write(
        root.resolve("identity"),
        List.of(
            "ringhold identity 1", "cluster=local", "node=node-1", "store=" + NOTE.nextStoreId()));

    open().close();

    assertThat(root.toFile().list()).containsOnly("identity", "lock");
  }

  @Test
  void aConsentFromBeforeTheFindingDoesNotCount() throws Exception {
    Files.createFile(root.resolve("accept-set-back"));

    NOTE.write(root);

    assertThat(DiskRollbackMarker.isAccepted(root)).isFalse();
  }
}
