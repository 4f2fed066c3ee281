package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopySpaceTest {
  private final CopySpace space = new CopySpace(() -> 1_000L << 20, () -> 256L << 20);

  @Test
  void theReserveAndTheRestOfOtherCopiesCount() throws Exception {
    try (CopySpace.Claim other = space.claim(need(500), false)) {
      other.written(100L << 20);
      space.require(need(344), false);
      assertThatThrownBy(() -> space.require(need(350), false))
          .hasMessageStartingWith(
              "the disk lacks 6 MiB for the copy: it takes 350 MiB, and of 1000 MiB free, 256 MiB are reserved and 400 MiB are for other copies.");
      assertThat(space.fitsAlone(744L << 20, false)).isTrue();
    }
    assertThat(space.isClaimed()).isFalse();
  }

  @Test
  void aCopyThatMayUseTheReserveStillLeavesRoomForTheLog() throws Exception {
    space.require(need(936), true);
    assertThatThrownBy(() -> space.require(need(937), true)).isInstanceOf(CopySpace.NoRoom.class);
  }

  @Test
  void aCopyThatAShardWaitsForDoesNotWaitForAMove() throws Exception {
    try (var _ = space.claim(need(700), false)) {
      assertThatThrownBy(() -> space.require(need(300), false))
          .isInstanceOf(CopySpace.NoRoom.class);
      space.require(need(300), true);
    }
  }

  @Test
  void aTableThatAnotherShardSharesFreesNothing(@TempDir Path root) throws Exception {
    Path store = Files.createDirectory(root.resolve("store"));
    Files.write(store.resolve("own"), new byte[10]);
    Files.createLink(root.resolve("sibling"), Files.write(store.resolve("shared"), new byte[500]));

    assertThat(CopySpace.freedByDeleting(store)).isEqualTo(10);
  }

  private static CopySpace.Need need(long mebibytes) {
    return new CopySpace.Need(mebibytes << 20, mebibytes << 20);
  }
}
