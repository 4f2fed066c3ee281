package io.ringhold.server.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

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
      assertThat(space.fitsAlone(744L << 20)).isTrue();
    }
    assertThat(space.isClaimed()).isFalse();
  }

  @Test
  void aCopyThatMayUseTheReserveStillLeavesRoomForTheLog() throws Exception {
    space.require(need(936), true);
    assertThatThrownBy(() -> space.require(need(937), true)).isInstanceOf(CopySpace.NoRoom.class);
  }

  private static CopySpace.Need need(long mebibytes) {
    return new CopySpace.Need(mebibytes << 20, mebibytes << 20);
  }
}
